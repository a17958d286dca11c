/** Shows how far the student has got with a project's tests, and what to do next. */
import { useLayoutEffect, useRef } from "preact/hooks"
import { planningStage, replicationStage, titleOf } from "../../../course/stages.ts"
import { formatLocation } from "../../../lib/location.ts"
import { Prose } from "../../../web/prose.tsx"
import { stageAfter } from "../../projects.ts"
import type { Experiment, Verdict } from "../../protocol.ts"
import { sectionAt } from "../data.ts"
import type { SessionProps } from "../editor-session.ts"
import { Evidence, FailureHeading } from "./failure.tsx"
import { OpenHints } from "./hints.tsx"
import { LinkedText, LocationLink } from "./linked-text.tsx"
import { BeforeVerdict } from "./loading.tsx"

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
  const shown = isDone || experiment ? undefined : failure

  return (
    <div class={session.tests.isOutdated ? "verdict outdated" : "verdict"}>
      <ProgressView {...verdict} />
      {undecided && <UndecidedView session={session} {...undecided} />}
      {isDone && <Done session={session} />}
      {!isDone && experiment && <ExperimentView session={session} experiment={experiment} />}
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

function ProgressView(verdict: Verdict) {
  return (
    <div class="progress">
      <b role="status">{formatSummary(verdict)}</b>
      {verdict.groups.map(({ id, tests }) => (
        <span
          key={id}
          class="group"
          role="img"
          translate={false}
          aria-label={describeGroup(id, tests)}
          title={describeGroup(id, tests)}
        >
          {id}
          {tests.map((test) => (
            <i key={test.id} class={test.status} />
          ))}
        </span>
      ))}
    </div>
  )
}

export function formatSummary({ summary, isDone }: Verdict): string {
  return isDone ? "All required tests pass" : summary.replace(/^(\d+ of \d+ tests)(?! pass)/, "$1 pass")
}

function describeGroup(id: string, tests: Verdict["groups"][number]["tests"]): string {
  const passed = tests.filter(({ status }) => status === "passed")
  return `${id}: ${passed.length} of ${tests.length} tests pass`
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

function Done({ session }: SessionProps) {
  const { stage } = session.state
  const next = stageAfter(stage, session.tests.state.doneProjects)

  return (
    <div class="next-step">
      <h2 class="good">Project {stage.n} is done</h2>
      {next === planningStage && (
        <p>
          Before the rest of Raft, we suggest a warm-up of about an hour, in which you practise the style that it's
          written in.
        </p>
      )}
      {next ? (
        <p class="actions">
          <button class="next" onClick={() => session.openProject(next)}>
            Go on to {titleOf(next)}
          </button>
          {next === planningStage && (
            <button onClick={() => session.openProject(replicationStage)}>Skip to project 5</button>
          )}
        </p>
      ) : (
        <BuiltRaft session={session} />
      )}
    </div>
  )
}

function BuiltRaft({ session }: SessionProps) {
  return (
    <>
      <p>
        <b>You have built Raft.</b> In the lab, you can run a cluster on your code and stop its leader. With a terminal,
        you can run it as real servers, and go on to write the fuzzer, a simulator and a database.
      </p>
      <p class="actions">
        <button class="next" onClick={() => void session.openLab()}>
          Stop a leader in the lab
        </button>
        <button popovertarget="download">Take your work to a clone</button>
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
