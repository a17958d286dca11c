/**
 * Formats one failure in full: the rule, the scenario, the expected and the actual value, and where to read more. The
 * result is a list of blocks, which `lib/text/fit.ts` shortens to fit the screen.
 */
import { formatLocation } from "../../lib/location.ts"
import { readSpec, type Rule } from "../../course/spec.ts"
import { folder } from "../../course/stages.ts"
import { block, fit, linesOf, stepsBlock, type Block } from "../../lib/text/fit.ts"
import { bold, columns, dim, green, icon, red, yellow } from "../../lib/text/style.ts"
import {
  brokenRules,
  doesNotLoad,
  isWrong,
  nextToFix,
  passes,
  type TestOutcome,
  type SuiteOutcome,
} from "../../test-runner/run/outcome.ts"
import { detailsOf, type Failure } from "../../test-runner/suite/protocol.ts"
import { describeFunctionsRun } from "./functions-run.ts"

/** Formats the first failure in full, or the reason the files do not load. */
export function formatFirstFailure(outcome: SuiteOutcome): string {
  const first = passes(outcome) ? undefined : nextToFix(outcome) // optional parts may be left unwritten
  return first ? fit(failureBlocks(first, outcome), Infinity).lines.join("\n") : ""
}

const labelWidth = 12

/** If a test cites more rules than this, its failure is not about all of them, so only their names are shown. */
const maxQuotedRules = 3

/**
 * The weight of the blocks that are shortened before any other. A rule's text is one of them, since the student can
 * read it in the spec, whereas the evidence is only on this screen.
 */
const firstToGo = 0.01

type Colour = typeof red

export function failureBlocks(test: TestOutcome, outcome: SuiteOutcome): readonly Block[] {
  const { id, title, failure } = test
  if (!failure) return []
  if (doesNotLoad(outcome)) return loadFailureBlocks(failure)

  const { rules } = readSpec(outcome.stage)
  const cited = brokenRules(outcome, test).flatMap((n) => rules.filter(({ number }) => number === n))

  const blocks = [
    block(formatHeading(`${id} ${title}`, failure, bold), { minLines: 1, weight: 4 }),
    ...ruleBlocks(cited),
  ]
  if (failure.kind !== "not-written") blocks.push(...finePrintBlocks(cited))
  blocks.push(...detailBlocks(failure), ...codeBlocks(outcome, test))

  const toRead = locationsToRead(failure, cited, outcome)
  if (toRead.length > 0) blocks.push(block(labelled("read", toRead.join(", ")), { minLines: 1, weight: 0.5 }))

  return blocks
}

function loadFailureBlocks(failure: Failure): readonly Block[] {
  const { summary, at } = failure
  const text = at === undefined || summary.includes(at) ? summary : `${summary} (at ${at})`
  return [
    block(formatHeading(text, failure, red), { minLines: 4, weight: 4 }),
    block([`  ${dim("No test could run.")}`]),
  ]
}

function formatHeading(text: string, failure: Failure, colour: Colour): readonly string[] {
  const statusIcon = failure.kind === "not-written" ? icon.todo : icon.fail
  return linesOf(text, columns() - 2).map((line, i) => `${i === 0 ? statusIcon : " "} ${colour(line)}`)
}

function detailBlocks(failure: Failure): readonly Block[] {
  const colours: Record<string, Colour> = {
    what: failure.kind === "not-written" ? yellow : red,
    expected: green,
    got: red,
  }

  return detailsOf(failure).flatMap(([label, text]) => {
    if (label === "acted") return [] // `codeBlocks` has more to say about that

    // The event and the advice are never shortened.
    if (label === "event" || label === "advice") return block(labelled(label, text))
    if (label === "server") return block(labelled(label, text), { minLines: 1, weight: 2.5 })

    if (["scenario", "result", "files", "traffic"].includes(label)) {
      // If the failure shows its last step separately, the earlier steps are only background.
      const isBackground = label === "scenario" && failure.event !== undefined
      const steps = text.split("\n").map((step, i) => labelled(i === 0 ? label : "", step))
      const weight = label === "result" ? 4 : 3
      return stepsBlock(steps, { indent: labelWidth, minLines: isBackground ? 1 : 3, weight })
    }

    // For a long value, the text has the part that differs, and then a line with the whole value: see
    // `describeDifference`. On a small screen, that line is dropped first.
    const [part = "", ...whole] = text.split(/\n(?=in )/)
    return [
      block(labelled(label, part, colours[label]), { minLines: label === "what" ? 3 : 2, weight: 2 }),
      ...whole.map((value) => block(labelled("", value, colours[label]), { minLines: 0, weight: firstToGo })),
    ]
  })
}

/** What the coverage says about the student's own functions. */
function codeBlocks(outcome: SuiteOutcome, test: TestOutcome): readonly Block[] {
  const lines = isWrong(test) ? describeFunctionsRun(outcome, test) : []
  return lines.map(({ text, isEssential }, i) => {
    const size = isEssential ? { minLines: 1, weight: 2 } : { minLines: 0, weight: 0.4 }
    return block(labelled(i === 0 ? "ran" : "", text), size)
  })
}

function labelled(label: string, text: string, colour: Colour = String): readonly string[] {
  const firstPrefix = `  ${dim(label.padEnd(labelWidth - 2))}`
  const indent = " ".repeat(labelWidth)
  return linesOf(text, columns() - labelWidth).map((line, i) => (i === 0 ? firstPrefix : indent) + colour(line))
}

function ruleBlocks(rules: readonly Rule[]): readonly Block[] {
  if (rules.length <= maxQuotedRules) {
    return rules.map(({ number, text }, i) =>
      block(labelled("rule", `${number}. ${text}`), { minLines: i < 2 ? 1 : 0, weight: firstToGo }),
    )
  }

  const names = rules.map(({ number, text }) => `${number}. ${text.split(/[.,:] /)[0] ?? ""}`)
  return [block(labelled("rules", names.join("; ")), { minLines: 1, weight: firstToGo })]
}

/**
 * Formats the fine print of the rules. The spec folds it away, so this may be the first time that the student sees it.
 */
function finePrintBlocks(rules: readonly Rule[]): readonly Block[] {
  const texts = rules
    .filter(({ finePrint }) => finePrint !== "")
    .map(({ number, finePrint }) => `Fine print of rule ${number}: ${finePrint}`)
  if (texts.length === 0) return []

  return [block(labelled("", texts.join("\n")), { minLines: 0, weight: firstToGo / 10 })]
}

function locationsToRead(failure: Failure, rules: readonly Rule[], { stage }: SuiteOutcome): readonly string[] {
  const shown = rules.length <= maxQuotedRules ? rules : rules.slice(0, 1)
  const locations = [...new Set(shown.map(({ path, line }) => formatLocation({ file: path, line })))]

  // These failures are about the contract, whichever rules the test was going to try.
  const isContract = failure.kind === "type-mismatch" || failure.kind === "missing"
  return isContract ? [`${folder("projects", stage)}/contract.ts`, ...locations] : locations
}
