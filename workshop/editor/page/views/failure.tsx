/** Shows one failure in full: its rule, its scenario, the line to look at, and hints. */
import type { ComponentChildren } from "preact"
import { formatLocation } from "../../../lib/location.ts"
import { isRelevantTo } from "../../../test-runner/compile/type-problems.ts"
import { Prose } from "../../../web/prose.tsx"
import type { ShownFailure, ShownRule } from "../../protocol.ts"
import type { SessionProps } from "../editor-session.ts"
import { HintButton } from "./hints.tsx"
import { LinkedText, LocationLink } from "./linked-text.tsx"

interface FailureProps extends SessionProps {
  readonly shown: ShownFailure
}

export function FailureHeading({ session, shown }: FailureProps) {
  const { id, title, failure, passesOnReference, hasRunForLab } = shown
  const isUnwritten = failure.kind === "not-written"
  const blame = () => void session.run({ kind: "blame", project: session.state.stage.n })

  return (
    <div class="heading">
      <h2 class={isUnwritten ? undefined : "bad"}>
        {isUnwritten ? "Next:" : "✘"} {id} <Prose text={title} />
      </h2>
      <p class="actions">
        {passesOnReference ? (
          <button onClick={blame}>Find out which project makes it fail</button>
        ) : (
          <GoToLine session={session} shown={shown} />
        )}
        {hasRunForLab && <button onClick={() => void session.openLab(id)}>See this test in the lab</button>}
        <HintButton session={session} shown={shown} />
      </p>
    </div>
  )
}

function GoToLine({ session, shown: { location, firstFunction } }: FailureProps) {
  const { file, line } = location
  const fileName = file.slice(file.lastIndexOf("/") + 1)

  const withoutLine = firstFunction ?? { name: fileName, location }
  const target = line === undefined ? withoutLine : { name: `${fileName}, line ${line}`, location }
  if (!session.canShow(target.location)) return null

  return (
    <button class="go-to-line" onClick={() => session.show(target.location)}>
      Go to <span translate={false}>{target.name}</span>
    </button>
  )
}

/** The details that are sentences. The others are values and scenarios, whose spaces and lines matter. */
const sentences = ["what", "advice"]

/** The details that say what is wrong. A small pane shows only a few rows, so these come before the scenario. */
const mismatch = ["what", "compared", "expected", "got"]

export function Evidence({ session, shown }: FailureProps) {
  const { failure, rules, evidence } = shown
  const typeProblems = session.tests.state.typeProblems.filter((problem) => isRelevantTo(problem, failure))
  const isWrong = failure.kind !== "not-written"
  const nameOf = (label: string): string => (label === "what" && !isWrong ? "task" : label)
  const mismatchFirst = evidence.toSorted(([a], [b]) => Number(mismatch.includes(b)) - Number(mismatch.includes(a)))

  return (
    <dl>
      {mismatchFirst.map(([label, text]) => (
        <Row key={label} label={nameOf(label)} class={nameOf(label)}>
          {sentences.includes(label) && !text.includes("npx ") ? (
            <Prose text={text} />
          ) : (
            <pre translate={false}>
              <LinkedText session={session} text={text} />
            </pre>
          )}
        </Row>
      ))}
      {typeProblems.map((problem, i) => (
        <Row key={i} label="type error" class="warning">
          <LinkedText session={session} text={`${formatLocation(problem)}: ${problem.message}`} />
        </Row>
      ))}
      {rules.map((rule) => (
        <RuleRow
          key={rule.number}
          session={session}
          rule={rule}
          isBrief={rules.length > maxQuotedRules}
          hasFinePrint={isWrong}
        />
      ))}
    </dl>
  )
}

interface RowProps {
  readonly label: ComponentChildren
  readonly class?: string
  readonly children: ComponentChildren
}

function Row({ label, class: className, children }: RowProps) {
  return (
    <>
      <dt>{label}</dt>
      <dd class={className}>{children}</dd>
    </>
  )
}

/** If a test cites more rules than this, its failure is not about all of them, so only their names are shown. */
const maxQuotedRules = 3

interface RuleProps extends SessionProps {
  readonly rule: ShownRule
  readonly isBrief: boolean
  readonly hasFinePrint: boolean
}

function RuleRow({ session, rule, isBrief, hasFinePrint }: RuleProps) {
  const { number, text, finePrint } = rule
  const label = (
    <LocationLink session={session} location={rule} anchor={`rule-${number}`}>
      rule {number}
    </LocationLink>
  )

  return (
    <Row label={label}>
      <Prose text={isBrief ? (text.split(/[.,:] /)[0] ?? "") : text} />
      {hasFinePrint && !isBrief && finePrint !== "" && (
        <small>
          {" "}
          Fine print: <Prose text={finePrint} />
        </small>
      )}
    </Row>
  )
}
