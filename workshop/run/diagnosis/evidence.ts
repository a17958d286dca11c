/** Relates the names in a run's call traces, and the skeleton's tasks, to the student's lines. */
import { groupOf } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import type { CallTrace } from "../../suite/protocol.ts"
import { isWrong, type TestOutcome, type SuiteOutcome } from "../outcome.ts"
import type { StudentCode, Line, Part } from "./student-code.ts"
import { findStudentVersion, skeletonFunctionsOf, type SkeletonFunction } from "./skeleton-functions.ts"

const unique = (lines: readonly Line[]): readonly Line[] => [...new Set(lines)]

const shareAny = (a: readonly number[], b: readonly number[]): boolean => a.some((rule) => b.includes(rule))

export class Evidence {
  /** The files that the skeleton has for the rules of the test's group. */
  readonly filesOfGroup: readonly string[]
  readonly #tests: readonly TestOutcome[]
  readonly #skeletonFunctions: ReadonlyMap<SkeletonFunction, Line | undefined>
  /** The guards, handlers and triggers that have acted in any test, by their names in `because`. */
  readonly #parts = new Map<string, Part>()

  constructor({ stage, tests }: SuiteOutcome, test: TestOutcome, code: StudentCode) {
    const { rules, hasChapters } = readSpec(stage)
    const rulesOfGroup = rules.filter(({ group }) => group === groupOf(test)).map(({ number }) => number)
    const skeletonFunctions = skeletonFunctionsOf(stage, code.sourceRoot)
    this.filesOfGroup = skeletonFunctions
      .filter((skeletonFunction) => shareAny(skeletonFunction.rules, rulesOfGroup))
      .map(({ file }) => file)

    // A chapter's tests run our code for the other chapters.
    const isOfOtherChapter = ({ file }: Pick<Line, "file">): boolean =>
      hasChapters &&
      !this.filesOfGroup.includes(file) &&
      skeletonFunctions.some((skeletonFunction) => skeletonFunction.file === file)

    this.#tests = hasChapters ? tests.filter((other) => groupOf(other) === groupOf(test)) : tests
    this.#skeletonFunctions = new Map(
      skeletonFunctions
        .filter((skeletonFunction) => !isOfOtherChapter(skeletonFunction))
        .map((skeletonFunction) => [skeletonFunction, findStudentVersion(code, skeletonFunction)]),
    )

    const acted = this.#tests.flatMap(({ acted = [], failure }) => [...acted, ...(failure?.callTrace?.acted ?? [])])
    for (const name of new Set(acted)) {
      const part = code.findPart(name)
      if (part && !isOfOtherChapter(part.line)) this.#parts.set(name, part)
    }
  }

  /** The functions that a test calls by this name, such as `lead` or `queue.push`. */
  calledAs(called: string): readonly Line[] {
    const lastName = called.split(".").at(-1)
    return this.#linesOf(({ name, label, table }) => table === undefined && (label === called || name === lastName))
  }

  /** The functions that were called, were given an event, or have acted. */
  ranIn(callTrace: CallTrace): readonly Line[] {
    const { called, events } = callTrace
    return unique([
      ...called.flatMap((name) => this.calledAs(name)),
      ...this.#linesOf(({ name = "", table }) => table === "handlers" && events.includes(name)),
      ...this.actedIn(callTrace).map(({ line }) => line),
    ])
  }

  ranInAllFailures(line: Line): boolean {
    const callTraces = this.#tests.filter(isWrong).flatMap(({ failure }) => failure?.callTrace ?? [])
    return callTraces.every((callTrace) => this.ranIn(callTrace).includes(line))
  }

  /** The tasks for any of these rules, each with just those rules. Handlers of other events are left out. */
  skeletonFunctionsFor(rules: readonly number[], { events }: CallTrace): readonly SkeletonFunction[] {
    const couldRun = ({ name = "", table }: SkeletonFunction): boolean =>
      table !== "handlers" || events.length === 0 || events.includes(name)

    return [...this.#skeletonFunctions.keys()]
      .filter((skeletonFunction) => shareAny(skeletonFunction.rules, rules) && couldRun(skeletonFunction))
      .map((skeletonFunction) => ({
        ...skeletonFunction,
        rules: skeletonFunction.rules.filter((rule) => rules.includes(rule)),
      }))
  }

  /**
   * The function that does a task. If the student has renamed or split it, that is one of their own parts in its table:
   * one that has acted in the failure, or else the one that is most typical of the tests of the task's rules.
   */
  studentVersionsOf(skeletonFunction: SkeletonFunction, { acted }: CallTrace): readonly Line[] {
    const kept = this.#linesOf((other) => isSameFunction(other, skeletonFunction))
    if (kept.length > 0) return kept

    const replacements = [...this.#parts].filter(([, part]) => this.#mayReplace(part, skeletonFunction))
    const acting = replacements.filter(([name]) => acted.includes(name))
    const scored = (acting.length > 0 ? acting : replacements).map(([name, { line }]) => ({
      line,
      score: this.#correlation(name, skeletonFunction.rules),
    }))

    const best = Math.max(...scored.map(({ score }) => score))
    return scored.filter(({ score }) => score === best).map(({ line }) => line)
  }

  /** The parts that the student has added to a task's table. They may have taken over some of its rules. */
  addedBeside(skeletonFunction: SkeletonFunction): readonly Line[] {
    const parts = [...this.#parts.values()].filter((part) => this.#mayReplace(part, skeletonFunction))
    return parts.map(({ line }) => line).filter((line) => this.isAdded(line))
  }

  /** The guards, handlers and triggers that have acted. */
  actedIn({ acted }: CallTrace): readonly Part[] {
    return acted.flatMap((name) => this.#parts.get(name) ?? [])
  }

  /** Whether this is a part that the skeleton does not have, and that replaces none of the skeleton's. */
  isAdded(line: Line): boolean {
    const part = [...this.#parts.values()].find((candidate) => candidate.line === line)
    if (!part || this.#isFromSkeleton(line)) return false
    return ![...this.#skeletonFunctions].some(
      ([skeletonFunction, kept]) => !kept && this.#mayReplace(part, skeletonFunction),
    )
  }

  #mayReplace({ line, table }: Part, skeletonFunction: SkeletonFunction): boolean {
    return !this.#isFromSkeleton(line) && table === skeletonFunction.table && line.file === skeletonFunction.file
  }

  /** High if a part acts in many tests that cite these rules, and in few others. Long tests make every part act. */
  #correlation(name: string, rules: readonly number[]): number {
    const actedIn = this.#tests.filter(({ timeFactor, acted }) => timeFactor === 1 && acted?.includes(name))
    const citing = actedIn.filter((test) => shareAny(test.rules, rules))
    return citing.length ** 2 / Math.max(1, actedIn.length)
  }

  #isFromSkeleton(line: Line): boolean {
    return [...this.#skeletonFunctions.values()].includes(line)
  }

  #linesOf(matches: (skeletonFunction: SkeletonFunction) => boolean): readonly Line[] {
    return unique(
      [...this.#skeletonFunctions].flatMap(([skeletonFunction, line]) =>
        line && matches(skeletonFunction) ? [line] : [],
      ),
    )
  }
}

const isSameFunction = (a: SkeletonFunction, b: SkeletonFunction): boolean =>
  a.file === b.file && a.owner === b.owner && a.name === b.name
