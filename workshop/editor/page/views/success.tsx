/** Shows which steps are done, says so when a step or the project has been finished, and offers what comes next. */
import type { ComponentChildren, TargetedMouseEvent } from "preact"
import { planningStage, replicationStage, titleOf } from "../../../course/stages.ts"
import { Prose } from "../../../web/prose.tsx"
import { stageAfter } from "../../../course/editor-projects.ts"
import { describeNews } from "../../steps-done.ts"
import { stepsOf } from "../data.ts"
import type { EditorSession, SessionProps } from "../editor-session.ts"
import { LocationLink } from "./linked-text.tsx"

/** The headline of the success that there is to show, if any. */
export function describeSuccess({ tests, state }: EditorSession): string | undefined {
  if (tests.state.verdict?.isDone) return `Project ${state.stage.n} is done`
  return tests.news && describeNews(tests.news)
}

function CheckMark() {
  return (
    <svg class="check-mark" viewBox="0 0 16 16" aria-hidden="true">
      <path d="m4 8.4 2.8 2.8L12 5.4" />
    </svg>
  )
}

/** How many tests pass, and a circle for each step, with its number or a check mark. Each leads there. */
export function Progress({ session }: SessionProps) {
  const { verdict, stepsDone } = session.tests.state
  if (!verdict) return null

  const passed = verdict.tests.filter(({ status }) => status === "passed")
  const steps = stepsOf(session.state.stage)
  const label = `${stepsDone} of ${steps.length} steps done`

  return (
    <div class="progress">
      <span role="status">{`${passed.length} of ${verdict.tests.length} tests pass`}</span>
      <span class="step-circles" role="group" aria-label={label}>
        {steps.map((step) => (
          <button
            key={step.number}
            title={`Step ${step.number}: ${step.title.replaceAll("`", "")}`}
            data-done={step.number <= stepsDone}
            data-current={step.number === stepsDone + 1}
            onClick={() => session.show(step)}
          >
            {step.number <= stepsDone ? <CheckMark /> : step.number}
          </button>
        ))}
      </span>
    </div>
  )
}

interface CardProps extends SessionProps {
  readonly text: ComponentChildren
  /** The buttons. */
  readonly children: ComponentChildren
}

/** A project stays done, but its card is coloured only while that is news. */
function Card({ session, text, children }: CardProps) {
  return (
    <div class={session.tests.news ? "success news" : "success"}>
      <CheckMark />
      <div>
        <h2 class="good">{describeSuccess(session)}</h2>
        <p>{text}</p>
      </div>
      <p class="actions">{children}</p>
    </div>
  )
}

/** The button is about to go. If it has the focus, that must not fall back to the top of the page. */
function keepFocusInPanel({ currentTarget }: TargetedMouseEvent<HTMLElement>): void {
  if (currentTarget === document.activeElement) currentTarget.closest<HTMLElement>(".panel")?.focus()
}

export function StepDone({ session, isBeforeExperiment }: SessionProps & { readonly isBeforeExperiment: boolean }) {
  const { tests, state } = session
  const next = tests.stepIn(state.stage)
  if (!next) return null

  const goOn = (event: TargetedMouseEvent<HTMLElement>): void => {
    keepFocusInPanel(event)
    session.goToStep()
  }
  const showTest = (event: TargetedMouseEvent<HTMLElement>): void => {
    keepFocusInPanel(event)
    tests.dismissNews()
  }

  return (
    <Card session={session} text={<Prose text={`Next: ${next.title}.`} />}>
      <button class="next" onClick={goOn}>
        Go on to step {next.number}
      </button>
      {!isBeforeExperiment && (
        <button class="link" onClick={showTest}>
          Show the next test
        </button>
      )}
    </Card>
  )
}

export function ProjectDone({ session }: SessionProps) {
  const next = stageAfter(session.state.stage, session.tests.state.doneProjects)
  if (!next) return <BuiltRaft session={session} />

  const isWarmUp = next === planningStage
  const text = (
    <>
      <LastStep session={session} />
      {isWarmUp &&
        " Then we suggest a warm-up of about an hour, in which you practise the style that the rest of Raft is written in."}
    </>
  )

  return (
    <Card session={session} text={text}>
      <button class="next" onClick={() => session.openProject(next)}>
        Go on to {titleOf(next)}
      </button>
      {isWarmUp && (
        <button class="link" onClick={() => session.openProject(replicationStage)}>
          Skip to project 5
        </button>
      )}
    </Card>
  )
}

/** The tests may all pass before the student has read the last step, which can have a task without tests. */
function LastStep({ session }: SessionProps) {
  const step = stepsOf(session.state.stage).at(-1)
  if (!step) return null

  return (
    <>
      The lesson ends with{" "}
      <LocationLink session={session} location={step}>
        step {step.number}
      </LocationLink>
      <Prose text={`, “${step.title}”.`} />
    </>
  )
}

function BuiltRaft({ session }: SessionProps) {
  const text = (
    <>
      <b>You have built Raft.</b> In the lab, you can run a cluster on your code and stop its leader. With a terminal,
      you can run it as real servers, and go on to write the fuzzer, a simulator and a database.
    </>
  )

  return (
    <Card session={session} text={text}>
      <button class="next" onClick={() => void session.openLab()}>
        Stop a leader in the lab
      </button>
      <button class="link" popovertarget="download">
        Take your work to a clone
      </button>
    </Card>
  )
}
