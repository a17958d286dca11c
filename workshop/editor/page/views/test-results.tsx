/** Shows how far the student has got with a project's tests, and what to do next. */
import { planningStage, replicationStage, titleOf } from "../../../course/stages.ts"
import { formatLocation } from "../../../lib/location.ts"
import { Prose } from "../../../pages/shared/prose.tsx"
import { stageAfter } from "../../projects.ts"
import type { Experiment, ShownFailure, Verdict } from "../../protocol.ts"
import { sectionAt } from "../data.ts"
import type { SessionProps } from "../editor-session.ts"
import { FailureView } from "./failure.tsx"
import { LinkedText, LocationLink } from "./linked-text.tsx"

export function TestResults({ session }: SessionProps) {
  const { verdict, problem } = session.tests.state

  return (
    <div id="tests" class="panel" tabindex={0} role="region" aria-label="Tests" data-over={verdict?.isOver === true}>
      {problem === undefined ? (
        <>
          <ProgressView session={session} />
          {verdict?.undecided && <UndecidedView session={session} {...verdict.undecided} />}
          <NextStep session={session} />
          <TypeProblems session={session} />
          {verdict?.notes.map((note) => (
            <p key={note} class="note">
              <LinkedText session={session} text={note} />
            </p>
          ))}
        </>
      ) : (
        <p role="alert">
          {problem} <RunAgain session={session} />
        </p>
      )}
    </div>
  )
}

function RunAgain({ session }: SessionProps) {
  return <button onClick={() => void session.tests.run(session.state.stage)}>Run the tests again</button>
}

function ProgressView({ session }: SessionProps) {
  const { verdict, hasRun } = session.tests.state
  const waiting = hasRun ? "Testing …" : "Loading the tests. You can begin to read and write meanwhile."

  return (
    <div class="progress">
      <b role="status">{verdict?.isOver ? formatSummary(verdict) : waiting}</b>
      {verdict?.failure?.doesNotLoad !== true &&
        verdict?.groups.map(({ id, tests }) => (
          <span
            key={id}
            class="group"
            role="img"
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

function formatSummary({ failure, summary, isDone }: Verdict): string {
  if (failure?.doesNotLoad) return "No test could run"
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

function NextStep({ session }: SessionProps) {
  const { verdict, earlierFailure } = session.tests.state
  if (verdict?.isDone) return <Done session={session} />

  // Until a run is over, a failure of an earlier step may still come, so an experiment may not be due yet.
  const isSpoiler = ({ experiment }: ShownFailure): boolean => experiment !== undefined && !session.hasDone(experiment)
  const isDue = verdict?.failure !== undefined && (verdict.isOver || !isSpoiler(verdict.failure))

  const failure = isDue ? verdict.failure : earlierFailure
  if (!failure) return null

  return (
    <div class={isDue ? "next-step" : "next-step outdated"} inert={!isDue}>
      {failure.experiment && isSpoiler(failure) ? (
        <ExperimentView session={session} experiment={failure.experiment} />
      ) : (
        <FailureView key={failure.id} session={session} shown={failure} />
      )}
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
        <button class="next" onClick={() => void session.run({ kind: "lab", name: undefined }, "npx workshop lab")}>
          Stop a leader in the lab
        </button>
        <button popovertarget="download">Take your work to a clone</button>
      </p>
    </>
  )
}

/** Code with type errors may well pass its tests, so the list is folded. `FailureView` names a likely cause. */
function TypeProblems({ session }: SessionProps) {
  const { typeProblems, verdict } = session.tests.state
  if (typeProblems.length === 0 || verdict?.failure?.doesNotLoad) return null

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
