/**
 * Relates the names in a run's call traces, and the skeleton's functions, to the student's lines. A "part" here is a
 * guard, handler or trigger of a feature, and it has "acted" if a step listed it in `because`.
 */
import { groupOf } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import type { CallTrace } from "../suite/protocol.ts"
import { isWrong, type TestOutcome, type SuiteOutcome } from "../run/outcome.ts"
import type { StudentCode, Line, Part } from "../student-code/student-code.ts"
import { findStudentVersion, skeletonFunctionsOf, type SkeletonFunction } from "./skeleton-functions.ts"

const unique = (lines: readonly Line[]): readonly Line[] => [...new Set(lines)]

const shareAny = (a: readonly number[], b: readonly number[]): boolean => a.some((rule) => b.includes(rule))

/** What a run of the suite reveals about one failed test. `suspects.ts` draws the conclusions. */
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
      .filter((original) => shareAny(original.rules, rulesOfGroup))
      .map(({ file }) => file)

    // Ignore the files of other chapters, because a chapter's tests run the reference solution in their place.
    const isOfOtherChapter = ({ file }: Pick<Line, "file">): boolean =>
      hasChapters && !this.filesOfGroup.includes(file) && skeletonFunctions.some((original) => original.file === file)

    this.#tests = hasChapters ? tests.filter((other) => groupOf(other) === groupOf(test)) : tests
    this.#skeletonFunctions = new Map(
      skeletonFunctions
        .filter((original) => !isOfOtherChapter(original))
        .map((original) => [original, findStudentVersion(code, original)]),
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

  /**
   * The skeleton's functions for any of these rules, each with just those rules. Handlers of other events are left out.
   */
  skeletonFunctionsFor(rules: readonly number[], { events }: CallTrace): readonly SkeletonFunction[] {
    const couldRun = ({ name = "", table }: SkeletonFunction): boolean =>
      table !== "handlers" || events.length === 0 || events.includes(name)

    return [...this.#skeletonFunctions.keys()]
      .filter((original) => shareAny(original.rules, rules) && couldRun(original))
      .map((original) => ({
        ...original,
        rules: original.rules.filter((rule) => rules.includes(rule)),
      }))
  }

  /**
   * Finds the student's version of a skeleton's function. If the student has renamed or split the function, this looks
   * among their own parts in the same table (`guards`, `handlers` or `triggers`). It prefers parts that acted in the
   * failure, and among those the part that correlates best with the tests of the function's rules.
   */
  studentVersionsOf(original: SkeletonFunction, { acted }: CallTrace): readonly Line[] {
    const kept = this.#linesOf((other) => isSameFunction(other, original))
    if (kept.length > 0) return kept

    const replacements = [...this.#parts].filter(([, part]) => this.#mayReplace(part, original))
    const acting = replacements.filter(([name]) => acted.includes(name))
    const scored = (acting.length > 0 ? acting : replacements).map(([name, { line }]) => ({
      line,
      score: this.#correlation(name, original.rules),
    }))

    const best = Math.max(...scored.map(({ score }) => score))
    return scored.filter(({ score }) => score === best).map(({ line }) => line)
  }

  /**
   * The parts that the student has added to the table of a skeleton's function. They may have taken over some of its
   * rules.
   */
  addedBeside(original: SkeletonFunction): readonly Line[] {
    const parts = [...this.#parts.values()].filter((part) => this.#mayReplace(part, original))
    return parts.map(({ line }) => line).filter((line) => this.isAdded(line))
  }

  /** The guards, handlers and triggers that have acted. */
  actedIn({ acted }: CallTrace): readonly Part[] {
    return acted.flatMap((name) => this.#parts.get(name) ?? [])
  }

  /** Whether this is a part that the skeleton does not have, and that replaces none of the skeleton's. */
  isAdded(line: Line): boolean {
    const part = [...this.#parts.values()].find((each) => each.line === line)
    if (!part || this.#isFromSkeleton(line)) return false
    return ![...this.#skeletonFunctions].some(([original, kept]) => !kept && this.#mayReplace(part, original))
  }

  #mayReplace({ line, table }: Part, original: SkeletonFunction): boolean {
    return !this.#isFromSkeleton(line) && table === original.table && line.file === original.file
  }

  /**
   * Scores how well a part matches some rules. The score is high if the part acts in many tests that cite these rules,
   * and in few other tests. Long tests are ignored, because every part acts in them.
   */
  #correlation(name: string, rules: readonly number[]): number {
    const actedIn = this.#tests.filter(({ timeFactor, acted }) => timeFactor === 1 && acted?.includes(name))
    const citing = actedIn.filter((test) => shareAny(test.rules, rules))
    return citing.length ** 2 / Math.max(1, actedIn.length)
  }

  #isFromSkeleton(line: Line): boolean {
    return [...this.#skeletonFunctions.values()].includes(line)
  }

  #linesOf(matches: (original: SkeletonFunction) => boolean): readonly Line[] {
    return unique([...this.#skeletonFunctions].flatMap(([original, line]) => (line && matches(original) ? [line] : [])))
  }
}

const isSameFunction = (a: SkeletonFunction, b: SkeletonFunction): boolean =>
  a.file === b.file && a.owner === b.owner && a.name === b.name
