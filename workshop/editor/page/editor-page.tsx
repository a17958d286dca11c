/** The entry point of the editor's page. Its address names a project, such as `#4`, and never contains any code. */
import { render } from "preact"
import { clearPage } from "../../pages/shared/page/common.ts"
import { editorStage, firstStage } from "../projects.ts"
import { adoptLesson } from "./adopt-lesson.ts"
import { EditorSession, lastProjectPath } from "./editor-session.ts"
import { Editor } from "./views/editor.tsx"

const page = clearPage()
const session: EditorSession = new EditorSession(firstStage, () => render(<Editor session={session} />, page))

window.workshopEditor = {
  get lab() {
    return session.state.lab
  },
  answer: (request) => session.answer(request),
  onChange: (frame, listener) => session.onChange(frame, listener),
  show: (target) => session.show(target),
  adoptLesson: (lesson) => adoptLesson(lesson, session),
}

const stageInAddress = () => editorStage(Number(location.hash.slice(1)))

addEventListener("hashchange", () => {
  const stage = stageInAddress()
  if (stage && stage !== session.state.stage) session.openProject(stage)
})

addEventListener("beforeunload", (event) => {
  const hasWork = Object.keys(session.work.changedFiles).length > 0
  if (hasWork && !session.work.isSaved) event.preventDefault()
})

// People press this out of habit, and the browser would offer to save the page.
addEventListener("keydown", (event) => {
  if (event.key === "s" && (event.ctrlKey || event.metaKey)) event.preventDefault()
})

const stage = stageInAddress() ?? editorStage(Number(session.work.text(lastProjectPath))) ?? firstStage
history.replaceState(null, "", `#${stage.n}`)
session.openProject(stage)
