/**
 * Adapts a page of the book that is shown beside the code. Its commands become buttons, and its links to source files,
 * the lab and the game stay in the editor. So a lesson has one text, whether or not its reader has a terminal.
 */
import type { Stage } from "../../course/stages.ts"
import { looksLikeCommand, parseCommand } from "../commands.ts"
import { stageOfFile } from "../projects.ts"
import { bookmarkPath, type EditorSession } from "./editor-session.ts"

/** The front page's URL. */
export const siteRoot = new URL("../", location.href).href

/** This takes the place of the page's link to the editor. */
const howToRead =
  "Here, your code is saved and tested as you type. Where the lesson gives a command with a ▶, click it to run it."

export function adoptLesson(page: Document, session: EditorSession): void {
  addStylesheet(page)

  const content = page.querySelector<HTMLElement>(".vp-doc")
  if (!content || content.dataset["adopted"] === page.location.pathname) return
  content.dataset["adopted"] = page.location.pathname

  content.querySelector(".editor-link")?.replaceChildren(howToRead)

  for (const block of content.querySelectorAll("div.language-console")) addButtonsAbove(block, session)
  for (const code of content.querySelectorAll(":not(pre, a) > code")) adoptInlineCommand(code, session)

  // The book's router leaves a link alone if it has a target. A picture creates its link later, so it already has one.
  for (const link of content.querySelectorAll<HTMLAnchorElement>('a:not([href^="#"])')) link.target = "_blank"
  content.onclick = (event) => followLink(event, session)
  page.onscroll = () => saveBookmark(page, session)
}

/** Remembers the section that the student is reading, so that the lesson opens there next time. */
function saveBookmark(page: Document, { work }: EditorSession): void {
  const path = page.location.href.slice(siteRoot.length).replace(/#.*/, "")
  const stage = lessonStageOf(path)
  if (!stage) return

  const headings = [...page.querySelectorAll(".vp-doc :is(h2, h3)")]
  const middle = page.documentElement.clientHeight / 2
  const current = headings.findLast((heading) => heading.getBoundingClientRect().top < middle)

  const bookmark = `${path}#${current?.id ?? ""}`
  if (work.text(bookmarkPath(stage)) !== bookmark) work.write(bookmarkPath(stage), bookmark)
}

/** The project whose lesson this page is. A project's other pages, such as its hints, are not lessons. */
function lessonStageOf(path: string): Stage | undefined {
  return /^projects\/[^/]+\/(index\.html|roll-call\.html)?$/.test(path) ? stageOfFile(path) : undefined
}

function addStylesheet(page: Document): void {
  const href = new URL("lesson.css", location.href).href
  if (page.querySelector(`link[href="${href}"]`)) return

  const link = Object.assign(page.createElement("link"), { rel: "stylesheet", href })
  link.onload = () => page.getElementById(decodeURIComponent(page.location.hash.slice(1)))?.scrollIntoView()
  page.head.append(link)
}

function createButton(page: Document, commandText: string, session: EditorSession): HTMLElement | undefined {
  const command = parseCommand(commandText)
  if (!command) return undefined

  const button = Object.assign(page.createElement("button"), { className: "run-command" })
  button.onclick = () => void session.run(command, commandText)
  return button
}

const createNote = (page: Document, text: string): HTMLElement =>
  Object.assign(page.createElement("span"), { className: "needs-terminal", textContent: text })

function addButtonsAbove(block: Element, session: EditorSession): void {
  const page = block.ownerDocument
  const lines = block.querySelector("code")?.textContent.split("\n") ?? []
  const commands = lines.filter((line) => line.startsWith("$ ")).map((line) => line.slice("$ ".length))
  if (commands.length === 0) return

  const bar = Object.assign(page.createElement("div"), { className: "command-bar" })
  for (const text of commands) {
    const button = createButton(page, text, session)
    if (button) button.textContent = labelFor(text)
    if (button) bar.append(button)
  }

  if (bar.children.length < commands.length) {
    bar.append(createNote(page, "This needs a terminal. To try it, download your work into a clone."))
  }
  block.before(bar)
}

function labelFor(commandText: string): string {
  const { kind } = parseCommand(commandText) ?? {}
  if (kind === "watch") return "Show the tests"
  if (kind === "example") return "Run this example"
  return commandText.replace("npx workshop", "Run")
}

function adoptInlineCommand(code: Element, session: EditorSession): void {
  const text = code.textContent
  if (!looksLikeCommand(text)) return

  const button = createButton(code.ownerDocument, text, session)
  if (button) {
    code.replaceWith(button)
    button.append(code)
  } else {
    code.after(createNote(code.ownerDocument, " (needs a terminal)"))
  }
}

/** A link that the editor has no place for opens a new tab, so that the lesson stays where it is. */
function followLink(event: MouseEvent, session: EditorSession): void {
  // `instanceof` would not work, because the element belongs to another window.
  const link = (event.target as Element).closest("a")
  const href = link?.getAttribute("href")
  if (!link || !href || href.startsWith("#") || event.ctrlKey || event.metaKey) return

  const url = new URL(href, link.baseURI).href
  const isShown = url.startsWith(siteRoot) && showInEditor(url.slice(siteRoot.length), session)
  if (isShown) event.preventDefault()
}

/** @returns false if the editor has no place for this address, which is relative to the front page */
export function showInEditor(address: string, session: EditorSession): boolean {
  const [path = ""] = address.split("#")
  const source = /^docs\/source\/(.*)\.html$/.exec(path)?.[1]
  const lessonStage = lessonStageOf(path)

  if (source !== undefined && session.canShow({ file: source })) session.show({ file: source })
  else if (path === "lab/index.html") session.showPage("lab", address)
  else if (path === "lab/play.html") session.showPage("game", address)
  else if (lessonStage === session.state.stage) session.showPage("lesson", address)
  else if (lessonStage) session.openProject(lessonStage, address)
  else return false

  return true
}
