/**
 * Checks the first step of each spec, which is the passage that `workshop start` prints. It names the tests that pass
 * after the step, and last the test that fails next. `tests/verification/first-steps.diff` has the code that the
 * passage asks for.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { groupOf } from "../../course/required.ts"
import { inPageOrder } from "../../course/page-order.ts"
import { readSpec } from "../../course/spec.ts"
import { folder, type Stage } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { parseMutants } from "../../test-runner/suite/mutants.ts"
import type { TestInfo } from "../../test-runner/suite/protocol.ts"
import { editsIn, type Edits } from "../../test-runner/compile/code-source.ts"
import type { TestOutcome } from "../../test-runner/run/outcome.ts"
import { testsOfRequiredWork } from "./required-work.ts"

const path = "tests/verification/first-steps.diff"

/** Matches `6a.1` or `6a.1 to 6a.9`, and captures the group and the numbers. */
const testRange = /\b(\d+[a-z])\.(\d+)(?: to \1\.(\d+))?/g

export interface FirstStep {
  /** The page of the spec that describes it. */
  readonly page: string
  /** The ids of the tests that the page says will pass. */
  readonly mustPass: readonly string[]
  /** The id of the test that the page announces as the next failure. */
  readonly next: string | undefined
  /** The group of tests that the command on the page runs, if it does not run the whole suite. */
  readonly group: string | undefined
  /** Changes to the skeleton. `undefined` if nobody has written them down. */
  readonly edits: Edits | undefined
}

export function firstStepsOf(stage: Stage): readonly FirstStep[] {
  const steps = parseMutants(readFileSync(join(courseRoot, path), "utf8"), path)
  const pages = readSpec(stage).pages.filter(({ firstStep }) => firstStep !== "")

  return pages.map((page) => {
    const named = testsNamedIn(page.firstStep)
    const mustPass = named.slice(0, -1)
    const next = named.at(-1)
    const group = /(?:--test|workshop test) (\d+[a-z])\b/.exec(page.firstStep)?.[1]

    // A change in the diff is named after the tests that it makes pass, with commas between them.
    const step = steps.find(({ id }) => id.split(",")[0] === mustPass[0])
    const edits = step && editsIn(() => folder("projects", stage), step.edits)
    return { page: page.path, mustPass, next, group, edits }
  })
}

/** The ids of the tests that a text names, in order. A range such as "6a.1 to 6a.9" stands for all of its tests. */
function testsNamedIn(text: string): readonly string[] {
  const ids = new Set<string>()
  for (const [, group = "", first, last = first] of text.matchAll(testRange)) {
    for (let number = Number(first); number <= Number(last); number++) ids.add(`${group}.${number}`)
  }
  return [...ids]
}

/** The tests that must pass, and then the others in the order in which their failures are shown. */
export function testsOfFirstStep(stage: Stage, step: FirstStep, all: readonly TestInfo[]): readonly TestInfo[] {
  const { mustPass, group } = step
  const selected =
    group === undefined
      ? testsOfRequiredWork({ stage, chapter: undefined }, all)
      : all.filter((test) => groupOf(test) === group)

  const rest = inPageOrder(readSpec(stage), selected).filter(({ id }) => !mustPass.includes(id))
  return [...all.filter(({ id }) => mustPass.includes(id)), ...rest]
}

/**
 * Returns a line for each way in which the results contradict the page.
 * @param tests  the results, up to the first failure of a test that is not in `mustPass`
 */
export function firstStepProblems(
  { page, mustPass, next, edits }: FirstStep,
  tests: readonly TestOutcome[],
): readonly string[] {
  const where = `${page}: the first step`
  if (mustPass.length === 0) return [`${where} does not name the tests that pass, and then the one that fails next`]
  if (!edits) return [`${where} has no code in ${path}: add a change named ${mustPass.join(",")}`]

  const unknown = mustPass.filter((named) => !tests.some(({ id }) => id === named))
  const failing = tests.filter(({ id, failure }) => failure && mustPass.includes(id))
  const problems = [
    ...unknown.map((id) => `${where} names ${id}, which is not in the suite`),
    ...failing.map(({ id, failure }) => `${where} does not make ${id} pass: ${failure?.summary ?? ""}`),
  ]

  const shown = tests.find(({ id, failure }) => failure && !mustPass.includes(id))
  if (!shown || shown.id !== next) {
    const actual = shown ? `${shown.id} (${shown.title})` : "none"
    problems.push(`${where} announces ${next ?? "no test"} as the next failure, but it is ${actual}`)
  }
  return problems
}
