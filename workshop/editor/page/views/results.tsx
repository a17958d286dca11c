/** The pane below the code: its tabs, one line about the code as it is now, and the panels. */
import type { ComponentChildren } from "preact"
import type { ResultsPanel, SessionProps } from "../editor-session.ts"
import type { CodeError } from "../test-watcher.ts"
import { Console, countLines, printedIn } from "./console.tsx"
import { describeLine, LocationLink } from "./linked-text.tsx"
import { Output } from "./output.tsx"
import { describeSuccess, Progress } from "./success.tsx"
import { TestResults } from "./test-results.tsx"

/** All panels stay in the page, so that each keeps its place while another is shown. */
export function Results({ session, children }: SessionProps & { readonly children: ComponentChildren }) {
  const { panel } = session.state
  const printedLines = countLines(printedIn(session))

  const tab = (name: ResultsPanel, label: ComponentChildren) => (
    <button aria-pressed={panel === name} onClick={() => session.showPanel(name)}>
      {label}
    </button>
  )

  return (
    <section id="results" aria-label="Results">
      <div class="bar">
        <div class="tabs">
          {tab("tests", "Tests")}
          {tab(
            "console",
            <>Console {printedLines > 0 && <b class="count">{printedLines.toLocaleString("en-US")}</b>}</>,
          )}
          {session.commands.output && tab("output", "Output")}
        </div>
        <div id="status">
          {session.tests.isOutdated && <span class="out-of-date">Out of date</span>}
          <Status session={session} />
          <Progress session={session} />
        </div>
        {children}
      </div>
      <span class="visually-hidden" role="status">
        {session.tests.news && describeSuccess(session)}
      </span>
      <div class="panels" data-shown={panel}>
        <TestResults session={session} />
        <Console session={session} />
        <Output session={session} />
      </div>
    </section>
  )
}

function Status({ session }: SessionProps) {
  const { status } = session.tests.state

  switch (status.kind) {
    case "changed":
      return null
    case "tested": {
      const areTestsInView = session.state.panel === "tests" && session.rows.folded !== "second"
      const success = describeSuccess(session)
      return success !== undefined && !areTestsInView && <p class="good bold">{success}</p>
    }
    case "running":
      return status.total > 0 && <p>{`Testing, ${status.decided} of ${status.total}`}</p>
    case "stopped":
      return <p>The tests could not run.</p>
    case "does-not-load":
      return <ErrorLine session={session} error={status} />
    case "half-typed":
      return (
        <>
          <ErrorLine session={session} error={status} />
          <button class="link" title="Ctrl-S" onClick={() => void session.tests.run()}>
            Test anyway
          </button>
        </>
      )
  }
}

/** The line may be cut off, so the whole message appears under the pointer and with the focus. */
function ErrorLine({ session, error: { location, message } }: SessionProps & { readonly error: CodeError }) {
  return (
    <div class="error-line" tabindex={-1}>
      <p role="status">
        <LocationLink session={session} location={location}>
          {describeLine(location, session)}
        </LocationLink>
        : {message}
      </p>
      <p class="in-full" aria-hidden="true">
        {message}
      </p>
    </div>
  )
}
