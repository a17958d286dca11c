/**
 * Relates the names in a run's call traces, and the skeleton's functions, to the student's code. A "part" here is a
 * guard, handler or trigger of a feature, and it has "acted" if a step listed it in `because`.
 */
import { groupOf } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import type { CallTrace } from "../suite/protocol.ts"
import { isWrong, type TestOutcome, type SuiteOutcome } from "../run/outcome.ts"
import type { StudentCode, Part } from "../student-code/student-code.ts"
import { findStudentVersion, skeletonFunctionsOf, type SkeletonFunction } from "./skeleton-functions.ts"
import type { Declaration } from "../student-code/source-file.ts"

const unique = (declarations: readonly Declaration[]): readonly Declaration[] => [...new Set(declarations)]

const shareAny = (a: readonly number[], b: readonly number[]): boolean => a.some((rule) => b.includes(rule))

/** What a run of the suite reveals about one failed test. `suspects.ts` draws the conclusions. */
export class Evidence {
  /** The files that the skeleton has for the rules of the test's group. */
  readonly filesOfGroup: readonly string[]
  readonly #tests: readonly TestOutcome[]
  readonly #skeletonFunctions: ReadonlyMap<SkeletonFunction, Declaration | undefined>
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
    const isOfOtherChapter = ({ file }: Pick<Declaration, "file">): boolean =>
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
      if (part && !isOfOtherChapter(part.declaration)) this.#parts.set(name, part)
    }
  }

  /** The functions that a test calls by this name, such as `lead` or `queue.push`. */
  calledAs(called: string): readonly Declaration[] {
    const lastName = called.split(".").at(-1)
    return this.#declarationsOf(
      ({ name, label, table }) => table === undefined && (label === called || name === lastName),
    )
  }

  /** The functions that were called, were given an event, or have acted. */
  ranIn(callTrace: CallTrace): readonly Declaration[] {
    const { called, events } = callTrace
    return unique([
      ...called.flatMap((name) => this.calledAs(name)),
      ...this.#declarationsOf(({ name, table }) => table === "handlers" && events.includes(name)),
      ...this.actedIn(callTrace).map(({ declaration }) => declaration),
    ])
  }

  ranInAllFailures(declaration: Declaration): boolean {
    const callTraces = this.#tests.filter(isWrong).flatMap(({ failure }) => failure?.callTrace ?? [])
    return callTraces.every((callTrace) => this.ranIn(callTrace).includes(declaration))
  }

  /**
   * The skeleton's functions for any of these rules, each with just those rules. Handlers of other events are left out.
   */
  skeletonFunctionsFor(rules: readonly number[], { events }: CallTrace): readonly SkeletonFunction[] {
    const couldRun = ({ name, table }: SkeletonFunction): boolean =>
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
  studentVersionsOf(original: SkeletonFunction, { acted }: CallTrace): readonly Declaration[] {
    const kept = this.#declarationsOf((other) => isSameFunction(other, original))
    if (kept.length > 0) return kept

    const replacements = [...this.#parts].filter(([, part]) => this.#mayReplace(part, original))
    const acting = replacements.filter(([name]) => acted.includes(name))
    const scored = (acting.length > 0 ? acting : replacements).map(([name, { declaration }]) => ({
      declaration,
      score: this.#correlation(name, original.rules),
    }))

    const best = Math.max(...scored.map(({ score }) => score))
    return scored.filter(({ score }) => score === best).map(({ declaration }) => declaration)
  }

  /**
   * The parts that the student has added to the table of a skeleton's function. They may have taken over some of its
   * rules.
   */
  addedBeside(original: SkeletonFunction): readonly Declaration[] {
    const parts = [...this.#parts.values()].filter((part) => this.#mayReplace(part, original))
    return parts.map(({ declaration }) => declaration).filter((declaration) => this.isAdded(declaration))
  }

  /** The guards, handlers and triggers that have acted. */
  actedIn({ acted }: CallTrace): readonly Part[] {
    return acted.flatMap((name) => this.#parts.get(name) ?? [])
  }

  /** Whether this is a part that the skeleton does not have, and that replaces none of the skeleton's. */
  isAdded(declaration: Declaration): boolean {
    const part = [...this.#parts.values()].find((each) => each.declaration === declaration)
    if (!part || this.#isFromSkeleton(declaration)) return false
    return ![...this.#skeletonFunctions].some(([original, kept]) => !kept && this.#mayReplace(part, original))
  }

  #mayReplace({ declaration, table }: Part, original: SkeletonFunction): boolean {
    return !this.#isFromSkeleton(declaration) && table === original.table && declaration.file === original.file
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

  #isFromSkeleton(declaration: Declaration): boolean {
    return [...this.#skeletonFunctions.values()].includes(declaration)
  }

  #declarationsOf(matches: (original: SkeletonFunction) => boolean): readonly Declaration[] {
    return unique(
      [...this.#skeletonFunctions].flatMap(([original, declaration]) =>
        declaration && matches(original) ? [declaration] : [],
      ),
    )
  }
}

const isSameFunction = (a: SkeletonFunction, b: SkeletonFunction): boolean =>
  a.file === b.file && a.owner === b.owner && a.name === b.name
