/** The script of a slide deck in the browser. It starts reveal.js, and adds the figures and the copy buttons. */
import Reveal, { type RevealPlugin } from "reveal.js"
import Markdown from "reveal.js/plugin/markdown"
import Notes from "reveal.js/plugin/notes"
import { drawInlineLogs } from "./figures.tsx"
import { layOut } from "./layout.ts"

const isHandout = document.documentElement.classList.contains("sheets") // printed on A4

/** In pixels: an A4 page, or a screen of 16 by 9. */
const size = isHandout ? { width: 794, height: 1123 } : { width: 1280, height: 720 }

/** Our additions to Markdown. This plugin runs after Markdown is parsed and before slides are shown. */
const extensions: RevealPlugin = {
  id: "workshop",
  init: (reveal) => {
    const isPrinted = reveal.getConfig().view === "print"

    for (const slide of document.querySelectorAll<HTMLElement>(".slides section")) {
      drawInlineLogs(slide)
      if (!isHandout) layOut(slide, isPrinted)

      for (const code of slide.querySelectorAll("aside.notes code.console")) addCopyButtons(code)
    }
  },
}

/**
 * Matches a shell command after its `$` prompt. It can continue on the next line after a backslash, or within quotes.
 */
const command = /^\$ ((?:\\\n|'[^']*'|.)*)/gm

/** Adds a copy button to each command in the speaker view. */
function addCopyButtons(code: Element): void {
  code.setAttribute("style", "white-space: pre-wrap") // wrap long commands

  const text = code.firstChild
  if (!(text instanceof Text)) return

  // Going backwards, a split leaves the positions of the remaining commands as they are.
  for (const match of [...text.data.matchAll(command)].toReversed()) {
    text.splitText(match.index).before(copyButton(match[1] ?? ""), " ")
  }
}

/** The speaker view receives the notes as HTML, so the handler has to be an attribute, which JSX cannot write. */
function copyButton(text: string): HTMLButtonElement {
  const button = document.createElement("button")
  button.value = text
  button.textContent = "copy"
  button.setAttribute("onclick", "navigator.clipboard.writeText(this.value); this.textContent = 'copied'")
  return button
}

// reveal.js obeys messages from any window, so another site could open the slides, move them and ask for the notes.
addEventListener("message", ignoreOtherSites, { capture: true })

function ignoreOtherSites(event: MessageEvent): void {
  if (event.origin !== window.origin) event.stopImmediatePropagation()
}

void new Reveal({
  plugins: [Markdown, extensions, Notes],
  ...size,
  margin: 0,
  center: false,
  hash: true,
  controls: !isHandout,
  controlsTutorial: false,
  slideNumber: !isHandout && "c/t",
  progress: !isHandout,
  transition: "none",
  defaultTiming: 120,
}).initialize()
