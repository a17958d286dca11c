/** The entry point of the editor's page. Its address names a project, such as `#4`, and never contains any code. */
import { render } from "preact"
import { clearPage } from "../../web/page/common.ts"
import { firstStage } from "../../course/editor-projects.ts"
import { adoptLesson } from "./adopt-lesson.tsx"
import { BookCopy } from "./book-copy.ts"
import { handleKeyAnywhere } from "./code/keys.ts"
import { data } from "./data.ts"
import { EditorSession, type HistoryEntry } from "./editor-session.ts"
import { keepLinksInEditor } from "./frame-links.ts"
import { Editor } from "./views/editor.tsx"

const bookCopy = data.isInClone ? new BookCopy() : undefined

// The work must be there before the student can type, or their first keystroke would make the skeleton its successor.
const firstNotice = await bookCopy?.exchange()

const page = clearPage()
const session: EditorSession = new EditorSession(firstStage, () => render(<Editor session={session} />, page), bookCopy)

const onKeyDown = (event: KeyboardEvent): void => handleKeyAnywhere(event, session)

function adoptPage(framed: Document, ready?: Promise<unknown>): void {
  framed.addEventListener("keydown", onKeyDown)
  keepLinksInEditor(framed, session)
  session.frames.markStarted(framed, ready)
}

window.workshopEditor = {
  get lab() {
    return session.backend.lab
  },
  answer: (request) => session.backend.answer(request),
  onChange: (listener) => session.backend.onChange(listener),
  show: (target) => session.show(target),
  adoptPage,
  adoptLesson: (lesson) => {
    adoptLesson(lesson, session)
    adoptPage(lesson)
  },
}

addEventListener("keydown", onKeyDown)
addEventListener("popstate", ({ state }) => session.restore(state as HistoryEntry | null))

addEventListener("beforeunload", (event) => {
  const hasWork = Object.keys(session.work.changedFiles).length > 0
  if (hasWork && !session.work.isSaved) event.preventDefault()
})

void session.start(history.state as HistoryEntry | null)

if (bookCopy) {
  bookCopy.onSynced = (notice) => {
    session.work.catchUp()
    if (notice !== undefined) session.set({ notice })
  }
  bookCopy.onSynced(firstNotice)
  addEventListener("focus", () => void bookCopy.sync()) // the student may have worked under another address since
}
