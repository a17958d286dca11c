/** Shows what has come of a project's tests, and what to do next. */
import { useLayoutEffect, useRef } from "preact/hooks"
import { formatLocation } from "../../../lib/location.ts"
import { Prose } from "../../../web/prose.tsx"
import type { Experiment, Verdict } from "../../protocol.ts"
import { sectionAt } from "../data.ts"
import type { SessionProps } from "../editor-session.ts"
import { Evidence, FailureHeading } from "./failure.tsx"
import { OpenHints } from "./hints.tsx"
import { LinkedText, LocationLink } from "./linked-text.tsx"
import { BeforeVerdict } from "./loading.tsx"
import { ProjectDone, StepDone } from "./success.tsx"

export function TestResults({ session }: SessionProps) {
  const { verdict, status, openHints } = session.tests.state

  // Another failure is read from its top, unless the student is in the middle of a hint.
  const panel = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    if (openHints.length === 0) panel.current?.scrollTo(0, 0)
  }, [verdict?.failure?.id])

  return (
    <div
      ref={panel}
      id="tests"
      class="panel"
      tabindex={0}
      role="region"
      aria-label="Tests"
      data-over={status.kind === "tested"}
    >
      {status.kind === "stopped" && (
        <p role="alert">
          {status.message} <RunAgain session={session} />
        </p>
      )}
      {verdict ? <VerdictView session={session} verdict={verdict} /> : <BeforeVerdict session={session} />}
    </div>
  )
}

function VerdictView({ session, verdict }: SessionProps & { readonly verdict: Verdict }) {
  const { failure, undecided, isDone, notes } = verdict
  const experiment = failure?.experiment && !session.hasDone(failure.experiment) ? failure.experiment : undefined
  const hasSucceeded = isDone || session.tests.news !== undefined
  const shown = hasSucceeded || experiment ? undefined : failure

  return (
    <div class={session.tests.isOutdated ? "verdict outdated" : "verdict"}>
      {isDone && <ProjectDone session={session} />}
      {hasSucceeded && !isDone && <StepDone session={session} isBeforeExperiment={experiment !== undefined} />}
      {undecided && <UndecidedView session={session} {...undecided} />}
      {!hasSucceeded && experiment && <ExperimentView session={session} experiment={experiment} />}
      {shown && <FailureHeading session={session} shown={shown} />}
      <OpenHints session={session} />
      {shown && <Evidence session={session} shown={shown} />}
      <TypeProblems session={session} />
      {notes.map((note) => (
        <p key={note} class="note">
          <LinkedText session={session} text={note} />
        </p>
      ))}
    </div>
  )
}

function RunAgain({ session }: SessionProps) {
  return <button onClick={() => void session.tests.run()}>Run the tests again</button>
}

function UndecidedView({ session, id, summary, location }: SessionProps & NonNullable<Verdict["undecided"]>) {
  return (
    <div class="undecided">
      <h2>Test {id} is undecided</h2>
      <p>
        It has neither passed nor failed: <Prose text={summary} />{" "}
        {location && (
          <>
            It was stopped in the loop at{" "}
            <LocationLink session={session} location={location}>
              {formatLocation(location)}
            </LocationLink>
            .{" "}
          </>
        )}
        <RunAgain session={session} />
      </p>
    </div>
  )
}

/** An experiment may take several commands and attempts, so only the student knows when it is over. */
function ExperimentView({ session, experiment }: SessionProps & { readonly experiment: Experiment }) {
  return (
    <>
      <h2>Time for an experiment</h2>
      <p>
        The next failing test would give away the result of the experiment in “{sectionAt(experiment)?.title}”. When
        you've done it, say so here, and you'll see the test.
      </p>
      <p class="actions">
        <button class="next" onClick={() => session.show(experiment)}>
          Go to the experiment
        </button>
        <button onClick={() => session.markDone(experiment)}>I've done it, so show the test</button>
      </p>
    </>
  )
}

/** Code with type errors may well pass its tests, so the list is folded. `Evidence` names a likely cause. */
function TypeProblems({ session }: SessionProps) {
  const { typeProblems } = session.tests.state
  if (typeProblems.length === 0) return null

  return (
    <details>
      <summary>
        {typeProblems.length === 1 ? "1 type error" : `${typeProblems.length} type errors`}. The tests run all the same.
      </summary>
      {typeProblems.map((problem, i) => (
        <p key={i}>
          <LinkedText session={session} text={`${formatLocation(problem)}: ${problem.message}`} />
        </p>
      ))}
    </details>
  )
}
