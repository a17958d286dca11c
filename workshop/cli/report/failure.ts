/** Formats one failure: the rule, the scenario, the expected and the actual value, and where to read more. */
import { formatLocation } from "../../lib/location.ts"
import { readSpec, type Rule } from "../../course/spec.ts"
import { folder } from "../../course/stages.ts"
import { linesOf } from "../../lib/text/lines.ts"
import { bold, columns, dim, green, icon, red, yellow } from "../../lib/text/style.ts"
import {
  brokenRules,
  doesNotLoad,
  nextToFix,
  passes,
  type TestOutcome,
  type SuiteOutcome,
} from "../../test-runner/run/outcome.ts"
import type { Failure } from "../../test-runner/suite/protocol.ts"
import { evidenceOf } from "./evidence.ts"

/** Formats the first failure in full, or the reason the files do not load. */
export function formatFirstFailure(outcome: SuiteOutcome): string {
  const first = passes(outcome) ? undefined : nextToFix(outcome) // optional parts may be left unwritten
  return first ? formatFailure(first, outcome, "quoted").join("\n") : ""
}

const labelWidth = 12

/** If a test cites more rules than this, its failure is not about all of them, so only their names are shown. */
const maxQuotedRules = 3

/**
 * Whether a failure quotes its rules, or only names them to save space. The student can read a rule in the spec, but
 * the evidence is only on this screen, and so it has no short form.
 */
export type RuleStyle = "quoted" | "named"

type Colour = typeof red

export function formatFailure(test: TestOutcome, outcome: SuiteOutcome, style: RuleStyle): readonly string[] {
  const { id, title, failure } = test
  if (!failure) return []
  if (doesNotLoad(outcome)) return formatLoadFailure(failure)

  const { rules } = readSpec(outcome.stage)
  const cited = brokenRules(outcome, test).flatMap((n) => rules.filter(({ number }) => number === n))
  const isQuoted = style === "quoted" && cited.length <= maxQuotedRules
  const isWritten = failure.kind !== "not-written"
  const colours: Record<string, Colour> = { what: isWritten ? red : yellow, expected: green, got: red }

  const lines = [
    ...formatHeading(`${id} ${title}`, failure, bold),
    ...(isQuoted ? quoteRules(cited) : nameRules(cited)),
  ]
  if (style === "quoted" && isWritten) lines.push(...formatFinePrint(cited))
  for (const [label, text] of evidenceOf(test)) lines.push(...labelled(label, text, colours[label]))

  const toRead = locationsToRead(failure, cited, outcome)
  if (toRead.length > 0) lines.push(...labelled("read", toRead.join(", ")))

  return lines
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

function labelled(label: string, text: string, colour: Colour = String): readonly string[] {
  const firstPrefix = `  ${dim(label.padEnd(labelWidth - 2))}`
  const indent = " ".repeat(labelWidth)
  return linesOf(text, columns() - labelWidth).map((line, i) => (i === 0 ? firstPrefix : indent) + colour(line))
}

function quoteRules(rules: readonly Rule[]): readonly string[] {
  return rules.flatMap(({ number, text }) => labelled("rule", `${number}. ${text}`))
}

function nameRules(rules: readonly Rule[]): readonly string[] {
  if (rules.length === 0) return []

  const names = rules.map(({ number, text }) => `${number}. ${text.split(/[.,:] /)[0] ?? ""}`)
  return labelled(rules.length === 1 ? "rule" : "rules", names.join("; "))
}

/**
 * Formats the fine print of the rules. The spec folds it away, so this may be the first time that the student sees it.
 */
function formatFinePrint(rules: readonly Rule[]): readonly string[] {
  return rules
    .filter(({ finePrint }) => finePrint !== "")
    .flatMap(({ number, finePrint }) => labelled("", `Fine print of rule ${number}: ${finePrint}`))
}

function locationsToRead(failure: Failure, rules: readonly Rule[], { stage }: SuiteOutcome): readonly string[] {
  const shown = rules.length <= maxQuotedRules ? rules : rules.slice(0, 1)
  const locations = [...new Set(shown.map(({ path, line }) => formatLocation({ file: path, line })))]

  // These failures are about the contract, whichever rules the test was going to try.
  const isContract = failure.kind === "type-mismatch" || failure.kind === "missing"
  return isContract ? [`${folder("projects", stage)}/contract.ts`, ...locations] : locations
}
