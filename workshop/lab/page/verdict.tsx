/** The top of the lab: whether the run is right and where it goes wrong, or else the reader's task or question. */
import { describeTooLittle, type Tested } from "../../raft/under-test/enough-tested.ts"
import type { ComponentChildren } from "preact"
import { useEffect } from "preact/hooks"
import { isSame } from "../../lib/is-same.ts"
import { figure3Descriptions } from "../../raft/invariants/safety-properties.ts"
import { freshReads, hasProject11 } from "../../raft/requests/reads.ts"
import { referenceAndStudentNames } from "../../raft/scenes/scene.ts"
import { serverHasStopped } from "../../web/page/common.ts"
import { taskCount, taskProgress } from "../free-play/tasks.ts"
import { failureNoteIn, type Question } from "../notes.ts"
import type { TestRun } from "../test-run.ts"
import { describeStep } from "../trace/headline.ts"
import { isError, type Mistake } from "../verdict/findings.ts"
import { describeMistake, describeViolation, formatCitation } from "../verdict/wording.ts"
import { hasBackend, type FetchedReplay } from "./fetch-replay.ts"
import type { LabProps, LabSession } from "./lab-session.ts"
import { situationAt, type WrongStep } from "./lab-state.ts"

export function Verdict(props: LabProps) {
  return (
    <section id="verdict" aria-label="Verdict">
      <Cards {...props} />
    </section>
  )
}

function Cards(props: LabProps) {
  const { mode, replay, question, findings, fixed } = props.view
  if (question) return <QuestionCard {...props} question={question} />
  if (replay.test) return <TestCards {...props} test={replay.test} />
  if (findings.mistake ?? findings.violation) return <FindingCards {...props} />
  if (mode === "run" || (fixed && mode !== "scene")) return <SafeCards {...props} />
  return mode === "scene" ? <SceneCards {...props} /> : <TaskCards {...props} />
}

interface CardProps extends LabProps {
  readonly tone: "bad" | "good" | "doubtful" | "task"
  readonly title: string
  /** Follows the title and the number of the step. */
  readonly detail?: string | undefined
  /** The step that a click leads to. Without one, the card is not a button. */
  readonly step?: number | undefined
  readonly children: ComponentChildren
}

function Card({ view, session, tone, title, detail, step, children }: CardProps) {
  const content = (
    <>
      <small>
        <b>{title}</b>
        {step !== undefined && ` · step ${step}`}
        {detail !== undefined && <span class={tone === "task" ? undefined : "detail"}> · {detail}</span>}
      </small>
      <strong>{children}</strong>
    </>
  )
  if (step === undefined) return <div class={`verdict-card ${tone}`}>{content}</div>

  return (
    <button
      class={`verdict-card ${tone}`}
      aria-current={view.at === step ? "step" : undefined}
      onClick={() => session.goTo(step)}
    >
      {content}
    </button>
  )
}

const Arrow = () => (
  <span class="then" aria-hidden="true">
    →
  </span>
)

function MistakeCard({ mistake, ...props }: LabProps & { readonly mistake: Mistake }) {
  const rule = mistake.kind === "rule" ? formatCitation(mistake.broken) : "an invariant"
  return (
    <Card {...props} tone="bad" title="The mistake" step={mistake.at} detail={`breaks ${rule}`}>
      {describeMistake(props.view.replay.states, mistake)}
    </Card>
  )
}

function FindingCards(props: LabProps) {
  const { findings, replay } = props.view
  const { mistake, violation } = findings
  const isPlainError = violation !== null && isError(violation)
  const isAtOnce = violation?.at === mistake?.at

  return (
    <>
      {mistake && <MistakeCard {...props} mistake={mistake} />}
      {mistake && <Arrow />}
      {violation ? (
        <Card
          {...props}
          tone="bad"
          title={isPlainError ? "The error" : `The violation${isAtOnce ? ", at once" : ""}`}
          step={isAtOnce ? undefined : violation.at}
          detail={isPlainError ? undefined : `breaks “${violation.property}”`}
        >
          {describeViolation(replay.states, violation)}
        </Card>
      ) : (
        <Card {...props} tone="doubtful" title="No violation so far">
          The safety properties still hold in this run.
        </Card>
      )}
    </>
  )
}

function TestCards({ test, ...props }: LabProps & { readonly test: TestRun }) {
  const { findings, states, fixed } = props.view
  const title = `Expected: ${test.title.replaceAll("`", "")}`
  const last = states.length - 1
  if (!test.failure) {
    return (
      <Card {...props} tone="good" title={`Test ${test.id} passes${fixed ? " now" : ""}`}>
        {title}
      </Card>
    )
  }

  return (
    <>
      {findings.mistake && <MistakeCard {...props} mistake={findings.mistake} />}
      {findings.mistake && <Arrow />}
      <Card
        {...props}
        tone="bad"
        title={`Test ${test.id} fails`}
        step={findings.mistake?.at === last ? undefined : last}
      >
        {title}
      </Card>
    </>
  )
}

/** The verdict of a search that has found no violation. */
function SearchCard({ title, schedules, never, ...props }: LabProps & Tested & { title: string; schedules: number }) {
  const tooLittle = describeTooLittle({ never, tries: { unit: "schedule", count: schedules } })

  return (
    <Card {...props} tone={tooLittle === undefined ? "good" : "doubtful"} title={title}>
      {tooLittle === undefined
        ? `No violation in ${schedules.toLocaleString("en")} random schedules.`
        : `The search has tested too little: ${tooLittle}.`}
    </Card>
  )
}

function SafeCards(props: LabProps) {
  const { view, session } = props
  const { replay, fixed, search } = view
  const canSearch = hasBackend(view.raft, session.data)
  const safeSteps = `These ${replay.actions.length} steps are safe${fixed ? " now" : describeFallback(replay)}`

  return (
    <>
      {fixed && <FixCard {...props} fixed={fixed} />}
      {fixed && <Arrow />}
      {search && search.schedules > 0 ? (
        <SearchCard {...props} title={safeSteps} schedules={search.schedules} never={search.never} />
      ) : (
        <Card {...props} tone="good" title="No violation" detail="other schedules may still fail">
          {safeSteps}.
        </Card>
      )}
      {canSearch && (
        <button class="next" aria-disabled={search?.isRunning} onClick={() => void session.searchAgain()}>
          {search?.isRunning ? "Searching …" : "Search again"}
        </button>
      )}
    </>
  )
}

/** Keeps a student from taking the reference solution's safety for their own. */
function describeFallback({ label, fallbacks }: FetchedReplay): string {
  if (label.startsWith("the reference") && !label.includes("planted bug")) return " on the reference Raft"
  return fallbacks === "" ? "" : " with the reference's help"
}

function FixCard({ fixed: { at, rule, situation }, ...props }: LabProps & { readonly fixed: WrongStep }) {
  const { states } = props.view.replay
  if (!isSame(situationAt(states, at), situation)) {
    return (
      <Card {...props} tone="doubtful" title="Another course" detail="so the bug may still be there">
        The run no longer reaches the situation of step {at}.
      </Card>
    )
  }

  return (
    <Card {...props} tone="good" title="The fix" step={at}>
      {rule && situation.node ? `${situation.node.id} now obeys ${formatCitation(rule)}.` : describeStep(states, at)}
    </Card>
  )
}

function QuestionCard({ question, ...props }: LabProps & { readonly question: Question }) {
  const { session } = props

  const answer = (isYes: boolean) => () => {
    document.getElementById("play")?.focus() // the reader goes on from there, and these two buttons go away
    if (question.kind === "reply") session.predict(isYes)
    else void session.play()
  }

  return (
    <>
      <Card {...props} tone="task" title="Predict">
        {question.text}
      </Card>
      <button class="next" onClick={answer(true)}>
        Yes
      </button>
      <button class="next" onClick={answer(false)}>
        No
      </button>
    </>
  )
}

function SceneCards(props: LabProps) {
  const { scene, notes, at, departure, replay } = props.view
  if (departure !== null && at >= departure) {
    return (
      <>
        <Card {...props} tone="doubtful" title="Another course" step={departure} detail="so the scene's notes stop">
          This Raft acts differently, which need not be a mistake.
        </Card>
        <Safety {...props}>These {replay.actions.length} steps are safe.</Safety>
      </>
    )
  }

  // The lab has no way to tell whether the Raft would still fail, so the card speaks only of the recording.
  const failed = failureNoteIn(notes)
  if (failed) {
    return (
      <Card {...props} tone="bad" title="The failure" step={failed.at} detail="when this run was recorded">
        {failed.failure}
      </Card>
    )
  }

  const read = notes.filter((note) => note.at <= at).length
  const isOver = read === notes.length && departure === null
  return (
    <>
      <Card {...props} tone="task" title="Scene" detail={`note ${read} of ${scene.notes.length}`}>
        {isOver ? "The scene ends here. Play lets the cluster run on." : "Press Play to go on to the next note."}
      </Card>
      <Safety {...props} />
    </>
  )
}

function TaskCards(props: LabProps) {
  const { states, at } = props.view
  const { done, instruction, outcome } = taskProgress(states.slice(0, at + 1))
  const isOver = done === taskCount

  // The last instruction is to choose one of them.
  const hasBugs = props.session.data.changed.length > 0
  useEffect(() => {
    if (isOver && !props.session.state.areBugsListed) props.session.set({ areBugsListed: true })
  }, [isOver])

  return (
    <>
      <Card
        {...props}
        tone="task"
        title={isOver ? "All done" : "Try this"}
        detail={`${isOver ? done : done + 1} of ${taskCount}`}
      >
        {isOver && !hasBugs ? "Now try the bad network, under More." : instruction}
      </Card>
      <Safety {...props}>{outcome && `Task ${done}: ${outcome}`}</Safety>
    </>
  )
}

/** Says that no property is violated. Its tooltip lists the properties. */
function Safety({ view, children }: LabProps & { readonly children?: ComponentChildren }) {
  const properties = [...figure3Descriptions]
  if (view.now.nodes.some(hasProject11)) properties.push([freshReads.name, freshReads.description])

  return (
    <div class="verdict-card good plain" title={properties.map(([name, meaning]) => `${name}: ${meaning}.`).join("\n")}>
      <small>
        <b>Safe so far</b>
        <span class="detail"> · the safety properties hold</span>
      </small>
      <strong>{children}</strong>
    </div>
  )
}

/** Takes the verdict's place while the code does not load, or the lab's server cannot be reached. */
export function Problem({ problem, session }: { readonly problem: string; readonly session: LabSession }) {
  const { raft, replay } = session.state
  const [reference] = referenceAndStudentNames.find(([_reference, theirs]) => theirs === raft) ?? []
  const isTest = session.data.hasTest && replay.actions.length === 0

  return (
    <section id="problem" role="alert">
      <pre>{problem}</pre>
      {reference !== undefined && !isTest && problem !== serverHasStopped && (
        <button onClick={() => void session.rerun(reference)}>Use the reference Raft for now</button>
      )}
    </section>
  )
}
