/** The verdicts that Vitest's main process sends to its workers, and the way in which Vitest shows a failure. */
import { readSpec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import type { CodeOwner } from "../../course/whose.ts"
import { formatLocation, type Location } from "../../lib/location.ts"
import { shortenDetails } from "../diagnosis/shorten.ts"
import { detailsOf, type Failure, type TestInfo } from "../suite/protocol.ts"

/** What Vitest is to report for one test. `printed` has the lines that the student's code printed during the test. */
export type Verdict = { readonly printed: readonly string[] } & (
  | { readonly status: "passed" }
  | { readonly status: "skipped"; readonly reason: string }
  | { readonly status: "failed"; readonly message: string; readonly location: Location }
)

/** A suite's verdicts by test id, or the reason why the suite could not run. */
export type SuiteVerdicts = { readonly byTest: Readonly<Record<string, Verdict>> } | { readonly error: string }

declare module "vitest" {
  interface ProvidedContext {
    whose: CodeOwner
    /** Whether to leave out the optional tests, as `npm test` does. `verify` runs them on the reference solutions. */
    onlyRequired: boolean
    /** By project number. If this is not provided, the workers run the tests themselves. */
    verdicts?: Readonly<Record<number, SuiteVerdicts>>
  }
}

/** Vitest prints every failure, and has no key that shows more. So each gets far more than a screen. */
const space = { rows: 60, width: 110 }

/** Formats a failure with its details, since Vitest shows only the error message. */
export function formatFailure(stage: Stage, failure: Failure, rules: readonly number[]): string {
  const cited = readSpec(stage).rules.filter(({ number }) => rules.includes(number))
  const toRead = cited.map(({ number, path, line }) => `rule ${number} in ${formatLocation({ file: path, line })}`)

  const details = detailsOf(failure).filter(([label]) => label !== "what")
  if (toRead.length > 0) details.push(["read", toRead.join("\n")])

  const indent = " ".repeat(10)
  const lines = shortenDetails(details, space).map(
    ([label, text]) => label.padEnd(indent.length) + text.replaceAll("\n", `\n${indent}`),
  )
  return [failure.summary, "", ...lines].join("\n")
}

/** A test's name in Vitest. */
export const nameOf = ({ id, title }: TestInfo): string => `${id} ${title}`
