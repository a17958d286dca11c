/**
 * Adapts a page of the book that is shown beside the code. Its commands become buttons, so a lesson has one text,
 * whether or not its reader has a terminal.
 */
import { render } from "preact"
import { currentHeading } from "../../book/page/current-section.ts"
import { Prose } from "../../web/prose.tsx"
import { describeAction, describeCommand } from "../command-names.ts"
import { looksLikeCommand, parseCommand, type Command } from "../commands.ts"
import { lessonStageOf } from "../../course/editor-projects.ts"
import { data } from "./data.ts"
import { bookmarkPath, type EditorSession } from "./editor-session.ts"
import { pathOf, siteRoot } from "./loading/frames.ts"
import { keepReadingPosition } from "./reading-position.ts"

const bookPathOf = (page: Document): string => pathOf(page.location.href.slice(siteRoot.length))

export function adoptLesson(page: Document, session: EditorSession): void {
  const content = page.querySelector<HTMLElement>(".vp-doc")
  if (!content || content.dataset["adopted"] === "true") return
  content.dataset["adopted"] = "true"

  page.head.append(Object.assign(page.createElement("style"), { textContent: data.lessonStyles }))
  replaceEditorLink(page, session)
  updateFirstTask(page, session)

  for (const block of content.querySelectorAll(".terminal")) adoptCommandBlock(block, session)
  for (const code of content.querySelectorAll(":not(pre) > code")) adoptInlineCommand(code, session)

  // The book's router leaves a link alone if it has a target. A picture creates its link later, so it already has one.
  for (const link of content.querySelectorAll<HTMLAnchorElement>('a:not([href^="#"])')) link.target = "_blank"
  page.onscroll = () => saveBookmark(page, session)
  keepReadingPosition(page)
}

/** A lesson opens with its story, so its first instruction is far below. The link's place is right under the title. */
function replaceEditorLink(page: Document, session: EditorSession): void {
  const link = page.querySelector(".editor-link")
  if (!link) return

  const instruction = data.firstInstructions[bookPathOf(page)]
  const introduction = Object.assign(page.createElement("div"), { className: "introduction" })
  link.replaceWith(introduction)

  render(
    <>
      {instruction !== undefined && (
        <div class="task">
          <p class="part-label">Your first task</p>
          <p class="first-task">
            <Prose text={instruction} />
          </p>
          <button onClick={() => session.goToStep()}>Read step 1, which explains it</button>
        </div>
      )}
      <small>Your code is saved and tested as you type. A button with a ▶ runs one of the course's tools.</small>
    </>,
    introduction,
  )
}

/** Somebody who has finished step 1 needs neither its task nor the words on how the editor works. */
export function updateFirstTask(page: Document, { tests }: EditorSession): void {
  const stage = lessonStageOf(bookPathOf(page))
  if (stage) page.querySelector(".introduction")?.toggleAttribute("hidden", tests.mostDoneIn(stage) > 0)
}

/** Remembers the section that the student is reading, so that the lesson opens there next time. */
function saveBookmark(page: Document, { work, state }: EditorSession): void {
  const path = bookPathOf(page)
  const stage = lessonStageOf(path)
  if (!stage || path !== pathOf(state.lesson.address)) return

  const bookmark = `${path}#${currentHeading(page, "h2, h3")?.id ?? ""}`
  if (work.text(bookmarkPath(stage)) !== bookmark) work.write(bookmarkPath(stage), bookmark)
}

function createButton(label: string, command: Command, session: EditorSession): HTMLElement {
  const button = Object.assign(document.createElement("button"), { className: "run-command", textContent: label })
  button.onclick = () => void session.run(command)
  return button
}

const createNote = (text: string): HTMLElement =>
  Object.assign(document.createElement("span"), { className: "needs-terminal", textContent: text })

/** Replaces the block's commands with buttons above it. What remains is an example of their output. */
function adoptCommandBlock(block: Element, session: EditorSession): void {
  const bar = Object.assign(document.createElement("div"), { className: "command-bar" })
  const typedLines = () => [...block.querySelectorAll(".command")]
  if (typedLines().length === 0) return

  for (const line of typedLines()) {
    const command = parseCommand(line.lastChild?.textContent?.trim() ?? "")
    if (!command) continue

    bar.append(createButton(describeAction(command), command, session))
    line.remove()
  }
  block.before(bar)

  const needsTerminal = typedLines().length > 0
  if (needsTerminal) bar.append(createNote("This needs a terminal. To try it, download your work into a clone."))
  else if (block.querySelector(".line")) block.querySelector(".part-label")?.replaceChildren("Example output")
  else block.remove()
}

function adoptInlineCommand(code: Element, session: EditorSession): void {
  if (!looksLikeCommand(code.textContent)) return

  const command = parseCommand(code.textContent)
  const element = code.closest("a") ?? code // the book makes a link of a command that opens the game

  if (command) element.replaceWith(createButton(describeCommand(command), command, session))
  else element.after(createNote(" (needs a terminal)"))
}
