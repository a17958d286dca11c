/** Renders a `console` block as a terminal, whose button copies only the commands. */
import { escape } from "../../workshop/web/escape.ts"
import { ownHtml, type State } from "./tokens.ts"

const prompt = "$ "

/** The class of a line of output, by its first character. The command colours these lines too. */
const verdicts = new Map([
  ["✔", "passed"],
  ["✘", "failed"],
])

export function renderTerminals(state: State): void {
  for (const token of state.tokens) {
    const isTerminal = token.type === "fence" && token.info === "console"
    if (isTerminal) Object.assign(token, ownHtml(state, formatTerminal(token.content)))
  }
}

/**
 * VitePress copies what stands two elements after the button, without anything that has the class `vp-copy-ignore`. In
 * a `language-shell` block, it also drops the last line break, so that pasting doesn't press Enter.
 */
function formatTerminal(text: string): string {
  const lines = text.trimEnd().split("\n")
  const hasCommands = lines.some((line) => line.startsWith(prompt))

  const button = hasCommands ? '<button class="copy" title="Copy the commands" data-copied="Copied"></button>' : ""
  const label = '<span class="part-label">Terminal</span>'
  const content = `<pre v-pre tabindex="0"><code>${lines.map(formatTerminalLine).join("")}</code></pre>`
  return `<div class="terminal language-shell">${button}${label}${content}</div>\n`
}

function formatTerminalLine(line: string): string {
  if (!line.startsWith(prompt)) {
    const verdict = verdicts.get(line.trimStart().charAt(0)) ?? ""
    return `<span class="line output vp-copy-ignore ${verdict}">${escape(line)}\n</span>`
  }

  const command = escape(line.slice(prompt.length))
  return `<span class="line command"><span class="prompt vp-copy-ignore">${prompt}</span>${command}\n</span>`
}
