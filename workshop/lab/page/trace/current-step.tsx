/** The current step in full: what has happened and why and, if it is wrong, what the rules require instead. */
import { formatList } from "../../../lib/text/list.ts"
import { figure3Descriptions } from "../../../raft/invariants/safety-properties.ts"
import type { BrokenRule } from "../../../raft/invariants/rule-checker.ts"
import { isProgramNode } from "../../../raft/program/program-node.ts"
import { projectFileName } from "../../../raft/scenes/project-file.ts"
import { freshReads } from "../../../raft/requests/reads.ts"
import { deliveredMessage } from "../../../raft/scenes/replay.ts"
import { followsFigure2 } from "../../../raft/scenes/replayer.ts"
import { toMessageAction } from "../../../raft/scenes/scene-action.ts"
import { Prose } from "../../../web/prose.tsx"
import type { TestRunFailure } from "../../test-run.ts"
import { explainStep, type Explanation } from "../../trace/explanation.ts"
import { isAbout } from "../../trace/reasons.ts"
import { serverStepAt } from "../../trace/step.ts"
import { isError, type Mistake, type ViolationAt } from "../../verdict/findings.ts"
import { describeMistake, withLogsAsLists } from "../../verdict/wording.ts"
import { toShown } from "../cluster/rows.ts"
import type { LabProps } from "../lab-session.ts"
import type { LabView } from "../lab-state.ts"
import { Functions, QuotedRules, RuleLinks } from "./references.tsx"
import { lastExplainedProject } from "../../notes.ts"

export function CurrentStep(props: LabProps) {
  const { at, replay, notes, findings, playback, scene } = props.view
  const note = notes.find((candidate) => candidate.at === at)
  const mistake = findings.mistake?.at === at ? findings.mistake : null
  const violation = findings.violation?.at === at ? findings.violation : null
  const failure = at === replay.states.length - 1 ? replay.test?.failure : null

  const lastProject = mistake ? Infinity : lastExplainedProject(scene, props.session.data.scenes)
  const explanation = explainStep(replay.states, at, replay.test?.project ?? lastProject)

  return (
    <li class={(mistake ?? violation ?? failure) ? "current wrong" : "current"} aria-current="step">
      <span class="steps">{at}</span>
      <div>
        <Feedback {...props} />
        {note && <p class="note">{note.text}</p>}
        {mistake ? (
          <WrongStep {...props} mistake={mistake} explanation={explanation} />
        ) : (
          <OrdinaryStep {...props} explanation={explanation} />
        )}
        {violation && <ViolationDetails {...props} violation={violation} />}
        {failure && <FailureDetails {...props} failure={failure} />}
        {playback === "idle" && <p class="idle">Nothing new would happen now, so the lab waits for your next move.</p>}
      </div>
    </li>
  )
}

function Feedback({ view: { guess, at, replay } }: LabProps) {
  if (guess?.at !== at) return null

  const isRight = guess.accepts === (serverStepAt(replay.states, at)?.accepts ?? false)
  return <p class={isRight ? "feedback good" : "feedback bad"}>{isRight ? "You were right." : "Not so."}</p>
}

interface ExplainedProps extends LabProps {
  readonly explanation: Explanation
}

function OrdinaryStep({ explanation, ...props }: ExplainedProps) {
  const { view, session } = props
  const { now, at, replay } = view
  const { headline, remarks } = explanation

  // The reasons say what the rules require. Beside a wrong step that is not yet pointed out, they would only confuse.
  const isSecretlyWrong = Boolean(now.stepRecord?.brokenRule)
  const reasons = isSecretlyWrong ? [] : explanation.reasons
  const message = view.mode === "test" ? null : deliveredMessage(now.action)
  const previous = replay.states[at - 1]

  function loseInstead(): void {
    if (!message || !previous) return
    session.goTo(at - 1)
    void session.act(toMessageAction("drop", message, previous))
  }

  return (
    <>
      <h2>{headline}</h2>
      <p>{[...reasons.map(({ text }) => text), ...remarks].join(" ")}</p>
      <Effects view={view} explanation={explanation} />
      <p class="references">
        <Functions view={view} names={now.stepRecord?.because ?? []} />
        <RuleLinks session={session} citations={reasons} />
        {message && view.playback !== "playing" && (
          <button class="link" onClick={loseInstead}>
            Lose the message instead
          </button>
        )}
      </p>
    </>
  )
}

/** Lists the fields that the step has changed, and the messages that it has sent. */
function Effects({ view: { now }, explanation: { changes } }: Omit<ExplainedProps, "session">) {
  const receivers = new Map<string, string[]>()
  for (const message of now.stepRecord?.sent ?? []) {
    const [words = ""] = toShown(message).words
    receivers.set(words, [...(receivers.get(words) ?? []), message.to])
  }

  const changed = changes.map(({ name, was, value }) => `${name} ${was} → ${value}`)
  const sent = [...receivers].map(([words, ids]) => `sends “${words}” to ${formatList(ids)}`)
  return <p class="effects soft">{[...changed, ...sent].join(" · ")}</p>
}

function WrongStep({ mistake, explanation, ...props }: ExplainedProps & { readonly mistake: Mistake }) {
  const { view, session } = props
  const { now, replay } = view
  const heading = <h2>{describeMistake(replay.states, mistake)}</h2>

  if (mistake.kind === "invariant") {
    return (
      <>
        {heading}
        <p>
          {explanation.headline} That breaks the invariant “{mistake.broken.property}”: {mistake.broken.what}.
        </p>
        <p class="references">
          <Functions view={view} names={now.stepRecord?.because ?? []} />
        </p>
      </>
    )
  }

  const { broken } = mistake
  const reasons = explanation.reasons.filter((reason) => isAbout(reason, broken))
  const why = reasons.length > 0 ? reasons.map(({ text }) => text) : [explanation.headline]
  const isAboutReply = broken.expected.startsWith("a reply with") && /^(matchIndex|voteGranted)/.test(broken.got)
  const got = isAboutReply ? `a reply with ${broken.got}` : broken.got
  const isYours = Object.keys(replay.functions).length > 0

  return (
    <>
      {heading}
      <p class="references">
        <RuleLinks session={session} citations={[broken]} />
        {!replay.test && <CodeOfMistake view={view} broken={broken} />}
      </p>
      <p>{[...why, ...explanation.remarks].join(" ")}</p>
      <Comparison
        got={withLogsAsLists(got)}
        expected={withLogsAsLists(broken.expected)}
        labels={[isYours || replay.test ? "Your Raft" : "This Raft", "The rules"]}
      />
      <QuotedRules session={session} citation={broken} />
      {isYours && (
        <p class="effects soft">These {replay.actions.length} steps run again whenever you change your code.</p>
      )}
    </>
  )
}

/** Names the faulty function if it is known. Otherwise, names the rule's file and the functions that have acted. */
function CodeOfMistake({ view, broken }: Pick<LabProps, "view"> & { readonly broken: BrokenRule }) {
  if (broken.functionName) return <Functions view={view} names={[broken.functionName]} />

  const file = projectFileName(broken.project)
  const acted = view.now.stepRecord?.because ?? []

  return (
    <>
      {file in view.replay.functions && <Functions view={view} names={[file]} />}
      {acted.length > 0 && <span class="soft">These functions acted:</span>}
      <Functions view={view} names={acted} />
    </>
  )
}

interface ComparisonProps {
  readonly got: string | undefined
  readonly expected: string | undefined
  readonly labels: readonly [got: string, expected: string]
}

function Comparison({ got, expected, labels }: ComparisonProps) {
  return (
    <dl class="comparison">
      <dt>{labels[0]}</dt>
      <dd class="bad">{got}</dd>
      <dt>{labels[1]}</dt>
      <dd class="good">{expected}</dd>
    </dl>
  )
}

function ViolationDetails({ view, session, violation }: LabProps & { readonly violation: ViolationAt }) {
  const { property, what } = violation
  const meaning = property === freshReads.name ? freshReads.description : figure3Descriptions.get(property)
  const { mistake } = view.findings

  let cause = ""
  if (mistake && mistake.at < violation.at) cause = `This step only reveals it: the mistake is in step ${mistake.at}.`
  else if (!mistake && !isError(violation)) cause = describeWhyUnknown(view, session.data.checksRules)

  return (
    <div class="failure">
      <p>
        <b class="bad">✘ {property}</b>
        {meaning !== undefined && ` (${meaning.toLowerCase()})`}: <Prose text={withLogsAsLists(what)} />
        {/[.?]$/.test(what) ? "" : "."}
      </p>
      {cause !== "" && <p>{cause}</p>}
    </div>
  )
}

function describeWhyUnknown({ now }: LabView, checksRules: boolean): string {
  const where = "The mistake may be in this step or in any earlier one."
  if (now.nodes.some(isProgramNode)) return where

  let why = "No step breaks a rule that the lab can check"
  if (!now.nodes.every(followsFigure2)) {
    why = "The lab knows only the rules of projects 4 to 7, and this Raft has others"
  } else if (!checksRules) {
    why = "This kit doesn't have the suites, with which the lab compares each step"
  }
  return `${why}. ${where}`
}

function FailureDetails({ view, session, failure }: LabProps & { readonly failure: TestRunFailure }) {
  const { summary, compared, expected, got, advice, rules, location, ran } = failure
  const { findings, at, replay } = view
  const isComparison = (expected ?? got) !== undefined
  const citation = { project: replay.test?.project ?? 0, rules }
  const isExplained = findings.mistake?.at === at

  return (
    <div class="failure">
      {!isExplained && (
        <>
          <p>
            <b class="bad">✘ The test fails here</b>: <Prose text={(isComparison ? compared : undefined) ?? summary} />
          </p>
          {isComparison && <Comparison got={got} expected={expected} labels={["Got", "Expected"]} />}
          <QuotedRules session={session} citation={citation} />
        </>
      )}
      {advice !== undefined && (
        <p>
          Hint: <Prose text={advice} />
        </p>
      )}
      {ran !== "" && <p class="soft">These functions ran: {ran}.</p>}
      <p class="references">
        {!isExplained && <RuleLinks session={session} citations={[citation]} />}
        <code>{location}</code>
        <span class="soft">The test runs again whenever you change your code.</span>
      </p>
    </div>
  )
}
