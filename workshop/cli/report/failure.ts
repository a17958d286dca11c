/** Formats one failure: the rule, the scenario, the expected and the actual value, and where to read more. */
import { formatLocation } from "../../lib/location.ts"
import { readSpec, type Rule } from "../../course/spec.ts"
import { folder } from "../../course/stages.ts"
import { linesOf } from "../../lib/text/lines.ts"
import { bold, columns, defaultRows, dim, green, icon, red, yellow } from "../../lib/text/style.ts"
import {
  brokenRules,
  doesNotLoad,
  nextToFix,
  passes,
  type TestOutcome,
  type SuiteOutcome,
} from "../../test-runner/run/outcome.ts"
import { shortenDetails } from "../../test-runner/diagnosis/shorten.ts"
import type { Detail, Failure } from "../../test-runner/suite/protocol.ts"
import { evidenceOf } from "./evidence.ts"

/** Formats the first failure for one screen, or the reason the files do not load. */
export function formatFirstFailure(outcome: SuiteOutcome): string {
  const first = passes(outcome) ? undefined : nextToFix(outcome) // optional parts may be left unwritten
  return first ? formatFailure(first, outcome, defaultRows).join("\n") : ""
}

const labelWidth = 12

/** If a test cites more rules than this, its failure is not about all of them, so they are only listed. */
const maxQuotedRules = 3

type Colour = typeof red

/** @param rows  the lines that the failure should fit into. With `Infinity`, nothing is left out */
export function formatFailure(test: TestOutcome, outcome: SuiteOutcome, rows: number): readonly string[] {
  const { id, title, failure } = test
  if (!failure) return []
  if (doesNotLoad(outcome)) return formatLoadFailure(failure)

  const { rules } = readSpec(outcome.stage)
  const cited = brokenRules(outcome, test).flatMap((n) => rules.filter(({ number }) => number === n))
  const isWritten = failure.kind !== "not-written"
  const ruleTexts = [...describeRules(cited), ...(isWritten ? describeFinePrint(cited) : [])]
  // The rule only says that all the planted bugs must be found. What the student needs to know is which one was not.
  const body = failure.isMissedBug ? [...evidenceOf(test), ...ruleTexts] : [...ruleTexts, ...evidenceOf(test)]
  const details = [...body, ...locationsToRead(failure, cited, outcome)]

  const heading = formatHeading(`${id} ${title}`, failure, bold)
  const shown = shortenDetails(details, { rows: rows - heading.length, width: columns() - labelWidth })

  const colours: Record<string, Colour> = { what: isWritten ? red : yellow, expected: green, got: red }
  return [...heading, ...shown.flatMap(([label, text]) => labelled(label, text, colours[label]))]
}

function formatLoadFailure(failure: Failure): readonly string[] {
  const { summary, at } = failure
  const text = at === undefined || summary.includes(at) ? summary : `${summary} (at ${at})`
  return [...formatHeading(text, failure, red), `  ${dim("No test could run.")}`]
}

function formatHeading(text: string, failure: Failure, colour: Colour): readonly string[] {
  const statusIcon = failure.kind === "not-written" ? icon.todo : icon.fail
  return linesOf(text, columns() - 2).map((line, i) => `${i === 0 ? statusIcon : " "} ${colour(line)}`)
}

/** The lines of one field of a failure, such as `expected`. */
export function labelled(label: string, text: string, colour: Colour = String): readonly string[] {
  const shownLabel = label === "fine print" ? "" : label // it continues the rules
  const firstPrefix = `  ${dim(shownLabel.padEnd(labelWidth - 2))}`
  const indent = " ".repeat(labelWidth)
  return linesOf(text, columns() - labelWidth).map((line, i) => (i === 0 ? firstPrefix : indent) + colour(line))
}

function describeRules(rules: readonly Rule[]): readonly Detail[] {
  if (rules.length <= maxQuotedRules) return rules.map(({ number, text }) => ["rule", `${number}. ${text}`])

  const firstSentences = rules.map(({ number, text }) => `${number}. ${text.split(/(?<=\.) /)[0] ?? ""}`)
  return [["rules", firstSentences.join(" ")]]
}

/** The spec folds the fine print away, so this may be the first time that the student sees it. */
function describeFinePrint(rules: readonly Rule[]): readonly Detail[] {
  return rules
    .filter(({ finePrint }) => finePrint !== "")
    .map(({ number, finePrint }) => ["fine print", `Fine print of rule ${number}: ${finePrint}`])
}

function locationsToRead(failure: Failure, rules: readonly Rule[], { stage }: SuiteOutcome): readonly Detail[] {
  const shown = rules.length <= maxQuotedRules ? rules : rules.slice(0, 1)
  const locations = [...new Set(shown.map(({ path, line }) => formatLocation({ file: path, line })))]

  // These failures are about the contract, whichever rules the test was going to try.
  const isContract = failure.kind === "type-mismatch" || failure.kind === "missing"
  if (isContract) locations.unshift(`${folder("projects", stage)}/contract.ts`)

  return locations.length === 0 ? [] : [["read", locations.join(", ")]]
}
