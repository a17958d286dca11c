/**
 * Lays out the editor's page: the lesson, the lab or the game on the left, and the code with its results on the right.
 */
import { titleOf } from "../../../course/stages.ts"
import { courseTitle } from "../../../pages/shared/navigation.ts"
import { editorStage, editorStages } from "../../projects.ts"
import { data } from "../data.ts"
import type { Pane, SessionProps } from "../editor-session.ts"
import { Code } from "./code.tsx"
import { Frames } from "./frames.tsx"
import { Output } from "./output.tsx"
import { TestResults } from "./test-results.tsx"
import { WorkButtons } from "./work-buttons.tsx"

export function Editor({ session }: SessionProps) {
  const { isCodeInFront, panel } = session.state

  return (
    <div id="editor" class={isCodeInFront ? "code-in-front" : "pane-in-front"}>
      <header>
        <h1 class="visually-hidden">Write Raft in your browser</h1>
        <a class="home" href="../" aria-label={courseTitle}>
          Raft<span>, in eleven projects</span>
        </a>
        <ProjectPicker session={session} />
        <PaneTabs session={session} />
        <WorkButtons session={session} />
        <Notices session={session} />
      </header>
      <main>
        <Frames session={session} />
        <div id="workbench">
          <Code session={session} />
          <section id="results" aria-label="Results">
            <PanelTabs session={session} />
            {panel === "tests" ? <TestResults session={session} /> : <Output session={session} />}
          </section>
        </div>
      </main>
    </div>
  )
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

function PanelTabs({ session }: SessionProps) {
  const { panel, areResultsLarge } = session.state

  return (
    <div class="tabs">
      <button aria-pressed={panel === "tests"} onClick={() => session.set({ panel: "tests" })}>
        Tests
      </button>
      {session.commands.output && (
        <button aria-pressed={panel === "output"} onClick={() => session.set({ panel: "output" })}>
          Output
        </button>
      )}
      <button
        class="resize"
        data-large={areResultsLarge}
        onClick={() => session.set({ areResultsLarge: !areResultsLarge })}
      >
        {areResultsLarge ? "Make smaller" : "Make larger"}
      </button>
    </div>
  )
}

function Notices({ session }: SessionProps) {
  const { notice } = session.state

  return (
    <div id="notices">
      {data.isInClone && (
        <p>
          This editor keeps its own copy of the projects in your browser. It does not read or change your work in the
          clone.
        </p>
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
    </div>
  )
}
