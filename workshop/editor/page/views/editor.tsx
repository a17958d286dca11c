/**
 * Lays out the editor's page: the lesson, the lab or the game on the left, and the code with its results on the right.
 */
import { titleOf } from "../../../course/stages.ts"
import { SiteNavigation } from "../../../web/page/site-navigation.tsx"
import { Prose } from "../../../web/prose.tsx"
import { editorStage, editorStages } from "../../../course/editor-projects.ts"
import { data, stepsOf } from "../data.ts"
import type { SessionProps } from "../editor-session.ts"
import type { Pane } from "../loading/frames.ts"
import { Code } from "./code.tsx"
import { FramesView } from "./frames.tsx"
import { LoadingBar } from "./loading.tsx"
import { Results } from "./results.tsx"
import { FoldButtons, layoutOf, Splitter, type SplitProps } from "./splitter.tsx"
import { WorkButtons } from "./work-buttons.tsx"

export function Editor({ session }: SessionProps) {
  const { isCodeInFront, pane } = session.state
  const columns: SplitProps = {
    split: session.columns,
    orientation: "vertical",
    names: { first: `the ${pane}`, second: "the code and the results" },
  }
  const rows: SplitProps = {
    split: session.rows,
    orientation: "horizontal",
    names: { first: "the code", second: "the results" },
  }

  return (
    <div id="editor" class={isCodeInFront ? "code-in-front" : "pane-in-front"} onMouseDown={keepFocusInCode}>
      <header>
        <SiteNavigation current="Editor" />
        <div id="head">
          <h1 class="visually-hidden">Write Raft in your browser</h1>
          <span id="project">
            <ProjectPicker session={session} />
          </span>
          <WorkButtons session={session} />
        </div>
        <LoadingBar session={session} />
      </header>
      <Notices session={session} />
      <main {...layoutOf(columns.split)}>
        <div id="pane-bar" class="bar">
          <PaneTabs session={session} />
          {pane === "lesson" && <StepLink session={session} />}
          <FoldButtons {...columns} />
        </div>
        <FramesView session={session} />
        <Splitter {...columns} />
        <div id="workbench" {...layoutOf(rows.split)}>
          <Code session={session} />
          <Splitter {...rows} />
          <Results session={session}>
            <FoldButtons {...rows} />
          </Results>
        </div>
      </main>
    </div>
  )
}

/** Somebody who clicks "Show hint" wants to go on typing, and their next space must not press that button again. */
function keepFocusInCode(event: MouseEvent): void {
  const isOnControl =
    event.target instanceof Element &&
    event.target.closest("#results :is(button, summary), #step button, .fold-buttons")
  if (isOnControl && document.activeElement?.matches(".cm-content")) event.preventDefault()
}

function ProjectPicker({ session }: SessionProps) {
  const open = (value: string): void => session.openProject(editorStage(Number(value)) ?? session.state.stage)

  return (
    <select
      aria-label="Project"
      value={session.state.stage.n}
      onChange={({ currentTarget }) => open(currentTarget.value)}
    >
      {editorStages.map((stage) => (
        <option key={stage.n} value={stage.n}>
          {titleOf(stage)}
          {session.tests.state.doneProjects.includes(stage.n) && " ✓"}
        </option>
      ))}
    </select>
  )
}

const paneNames: readonly (readonly [Pane, string])[] = [
  ["lesson", "Lesson"],
  ["lab", "Lab"],
  ["game", "Game"],
]

function PaneTabs({ session }: SessionProps) {
  const { pane, isCodeInFront } = session.state

  return (
    <div id="panes" class="tabs" role="group" aria-label="What to show">
      {paneNames.map(([name, label]) => (
        <button key={name} class={name} aria-pressed={pane === name} onClick={() => session.showPane(name)}>
          {label}
        </button>
      ))}
      <button class="code" aria-pressed={isCodeInFront} onClick={() => session.showCode()}>
        Code
      </button>
    </div>
  )
}

/** The student may be reading when their step changes, so the lesson goes there only if they click. */
function StepLink({ session }: SessionProps) {
  const { stage } = session.state
  const step = session.tests.stepIn(stage)
  if (!step) return null

  return (
    <p id="step">
      <button onClick={() => session.goToStep()}>
        <span class="lead">Go to </span>
        <b>
          Step {step.number} of {stepsOf(stage).length}
        </b>
        <span class="title">
          <Prose text={`: ${step.title}`} />
        </span>
      </button>
    </p>
  )
}

function Notices({ session }: SessionProps) {
  const { notice } = session.state

  return (
    <aside id="notices" aria-label="Notices">
      {data.isInClone && (
        <p>This editor keeps its own copy of the projects. It does not read or change your work in the clone.</p>
      )}
      <div role="alert">
        {!session.work.isSaved && (
          <p class="bad">
            This browser can't store your work. Its storage may be full or blocked. Download your work before you close
            or reload this page.
          </p>
        )}
        {notice !== undefined && (
          <p>
            {notice} <button onClick={() => session.set({ notice: undefined })}>Dismiss</button>
          </p>
        )}
      </div>
    </aside>
  )
}
