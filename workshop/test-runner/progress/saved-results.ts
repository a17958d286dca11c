/**
 * Stores each project's last result on the student's own projects, the project that they have chosen, the hints shown
 * and the levels won, in `.workshop/memory.json`.
 */
import * as z from "zod"
import { join, readText, writeAtomically } from "#host/files"
import { notWritableCodes, hasCode, hashFiles, readTexts } from "../../lib/files.ts"
import { ownFiles, projectFiles } from "../../course/project-files.ts"
import type { Stage } from "../../course/stages.ts"
import type { Location } from "../../lib/location.ts"
import { stateFolder } from "../../lib/roots.ts"
import { failureKinds, type Failure, type TestInfo } from "../suite/protocol.ts"
import { suiteSources } from "../bundle/bundle-suite.ts"
import type { CodeSource } from "../compile/code-source.ts"
import type { CodeOwner } from "../../course/whose.ts"
import { brokenRules, doesNotLoad, type NextAction, type SuiteOutcome } from "../run/outcome.ts"
import { milestonesOf, type Milestone } from "./milestones.ts"
import { importedStages } from "../../course/imported-stages.ts"

/**
 * A milestone (the required tests, a chapter, an optional part or an exercise) that has passed: see `milestones.ts`.
 */
const passedMilestone = z.object({
  kind: z.enum(["required", "part", "exercise"]),
  name: z.string(),
  ignored: z.array(z.string()).readonly(),
  /** A hash of the suite and of the project's own files, except the ignored ones. */
  hash: z.string(),
})

const savedTest = z.object({
  id: z.string(),
  rules: z.array(z.number()).readonly(),
  timeFactor: z.number().default(1),
  passed: z.boolean(),
})

/** A failure that is not computed twice: see `Failure.isMissedBug`. */
const missedBug = z.object({
  test: z.string(),
  /** A hash of the files that the test has failed on. */
  fingerprint: z.string(),
  failure: z.object({
    kind: z.enum(failureKinds),
    summary: z.string(),
    advice: z.string().exactOptional(),
    rules: z.array(z.number()).readonly().exactOptional(),
    isMissedBug: z.boolean().exactOptional(),
  }),
})

const resultSchema = z.object({
  /** Every test in the suite, with its most recent result. */
  tests: z.array(savedTest).readonly(),
  /** The value of `--on`: whether the run used the student's earlier projects, or the reference solutions. */
  on: z.enum(["mine", "reference"]),
  /** The projects that came from the reference solution in the last run. */
  referenceProjects: z.array(z.number()).readonly(),
  /** The failure that the last run showed. */
  shownFailure: z
    .object({
      id: z.string(),
      title: z.string(),
      rules: z.array(z.number()).readonly(),
      doesNotLoad: z.boolean(),
      /** A stored result may have a string here, which is ignored. */
      location: z.object({ file: z.string(), line: z.number().exactOptional() }).optional().catch(undefined),
    })
    .optional(),
  /**
   * A hash of the files that all these results depend on; empty if they come from different versions, or some are
   * missing.
   */
  fingerprint: z.string(),
  /** A hash of the suite and of the project's own files in the last run. */
  own: z.string(),
  /** A hash of each file in `projects/` that the last run depended on, by path. A stored result may lack them. */
  sources: z.record(z.string(), z.string()).optional(),
  /** The milestones that have passed all their tests on one version of their files. */
  passed: z.array(passedMilestone),
  missedBugs: z.array(missedBug).readonly().catch([]),
})

/** The project that the student last turned to without editing it, as with `workshop start N`. */
const choiceSchema = z.object({
  project: z.number(),
  /** The modification time of the student's newest file when they chose, or 0 if they had none. */
  lastEditAt: z.number(),
})

/** A field in a format that this release cannot read is ignored, and the other fields are kept. */
const schema = z.object({
  results: z.record(z.string(), resultSchema).catch({}),
  choice: choiceSchema.optional().catch(undefined),
  /** How many hints have been shown for the test that was last asked about. */
  hints: z.record(z.string(), z.object({ test: z.string(), shown: z.number() })).catch({}),
  /** The ids of the game's levels that have been won. */
  won: z.array(z.string()).readonly().catch([]),
})

type SavedState = z.infer<typeof schema>
type Choice = z.infer<typeof choiceSchema>
type Result = z.infer<typeof resultSchema>
export type ShownFailure = NonNullable<Result["shownFailure"]>

const file = join(stateFolder, "memory.json")

/**
 * The last text of the file that was parsed, and the result. A command calls `load` many times, and parsing takes much
 * longer than reading.
 */
let parsed: { readonly text: string; readonly saved: SavedState } | undefined

function load(): SavedState {
  try {
    const text = readText(file)
    if (parsed?.text !== text) parsed = { text, saved: schema.parse(JSON.parse(text)) }
    return parsed.saved
  } catch {
    return { results: {}, hints: {}, won: [] } // missing or corrupt; the next run creates it
  }
}

function save(saved: SavedState): void {
  try {
    writeAtomically(file, JSON.stringify(saved, null, 2))
  } catch (error) {
    if (!hasCode(error, notWritableCodes)) throw error // a hint can be shown without write access
  }
}

/**
 * Identifies the version of the code that a run tests. Capture it before the run, since the student may save a file
 * during the run.
 */
interface TestedVersion extends Pick<Result, "on" | "referenceProjects" | "fingerprint" | "sources"> {
  readonly files: ReadonlyMap<string, string>
}

export function captureTestedVersion(stage: Stage, on: CodeOwner, { referenceProjects }: CodeSource): TestedVersion {
  return {
    on,
    referenceProjects,
    fingerprint: fingerprint(stage, referenceProjects),
    sources: hashSources(stage, referenceProjects),
    files: ownAndSuite(stage),
  }
}

/**
 * Merges a run's results into the saved ones.
 * @param location  where to fix the failure that was shown
 * @param all  all tests in the suite. Those that did not run keep their last result
 */
export async function saveResult(
  outcome: SuiteOutcome,
  nextAction: NextAction,
  location: Location | undefined,
  tested: TestedVersion,
  all: readonly TestInfo[],
): Promise<void> {
  const { stage } = outcome
  const milestones = await milestonesOf(stage, all)
  const saved = load()
  const before = saved.results[stage.n]

  // If the project does not load, as after a typo, every test keeps its last result.
  const ran = new Map(doesNotLoad(outcome) ? [] : outcome.tests.map(({ id, failure }) => [id, !failure]))
  const isWhole = ran.size === all.length
  // Whether all saved results now come from one version of the code. If not, they do not show that either version
  // passes, so the overview asks for a run of the whole suite.
  const isOneVersion = isWhole || (before?.on === tested.on && before.fingerprint === tested.fingerprint)

  const passedBefore = new Set(before?.tests.filter(({ passed }) => passed).map(({ id }) => id))
  const hasPassed = (id: string): boolean => ran.get(id) ?? passedBefore.has(id)

  // Update the record of each milestone: the required tests, a chapter or an optional part.
  const passed = milestones.flatMap(({ tests, ...milestone }) => {
    const hash = hashTexts(tested.files, milestone.ignored)
    const earlier = before?.passed.filter(({ name }) => name === milestone.name) ?? []

    // The milestone fails on these files. Keep a record of it passing on other files, which counts again if the student
    // goes back to them.
    if (!tests.every(hasPassed)) return earlier.filter((old) => old.hash !== hash)

    const passedOnTheseFiles = isOneVersion || tests.every((id) => ran.has(id))
    return passedOnTheseFiles ? [{ ...milestone, hash }] : earlier
  })

  // A failure that stays from an earlier run keeps only its file, since the line may have moved.
  const shown = failureToShow(outcome, nextAction, before)
  const earlierLocation = shown?.location && { file: shown.location.file }

  const result = {
    tests: all.map(({ id, rules, timeFactor }) => ({ id, rules, timeFactor, passed: hasPassed(id) })),
    on: isWhole ? tested.on : (before?.on ?? tested.on),
    referenceProjects: tested.referenceProjects,
    shownFailure: shown && { ...shown, location: location ?? earlierLocation },
    fingerprint: isOneVersion ? tested.fingerprint : "",
    own: hashTexts(tested.files),
    sources: tested.sources,
    passed,
    missedBugs: missedBugsAfter(outcome, tested, before),
  }
  save({ ...saved, results: { ...saved.results, [stage.n]: result } })
}

/** The bugs that this run has missed, and those that other tests have missed on the same files. */
function missedBugsAfter(
  { tests }: SuiteOutcome,
  { fingerprint }: TestedVersion,
  before: Result | undefined,
): Result["missedBugs"] {
  const earlier = (before?.missedBugs ?? []).filter((missed) => missed.fingerprint === fingerprint)
  const ofOtherTests = earlier.filter(({ test }) => !tests.some(({ id }) => id === test))

  const now = tests.flatMap(({ id, failure }) =>
    failure?.isMissedBug ? [missedBug.parse({ test: id, fingerprint, failure })] : [],
  )
  return [...ofOtherTests, ...now]
}

/** The failures that are remembered for exactly this version of the files, by their tests' ids. */
export function knownFailures(stage: Stage, tested: TestedVersion): Readonly<Record<string, Failure>> {
  const missedBugs = load().results[stage.n]?.missedBugs ?? []
  const current = missedBugs.filter(({ fingerprint }) => fingerprint === tested.fingerprint)
  return Object.fromEntries(current.map(({ test, failure }) => [test, failure]))
}

/**
 * Returns the failure to fix next. If this run had none, the failure from an earlier run stays, unless this run
 * included that test or the earlier failure was that the files did not load.
 */
function failureToShow(
  outcome: SuiteOutcome,
  nextAction: NextAction,
  before: Result | undefined,
): Result["shownFailure"] {
  if (nextAction.kind === "fix") {
    const { id, title } = nextAction.test
    return { id, title, rules: brokenRules(outcome, nextAction.test), doesNotLoad: doesNotLoad(outcome) }
  }

  const isFixed =
    before?.shownFailure?.doesNotLoad === true || outcome.tests.some(({ id }) => id === before?.shownFailure?.id)
  return isFixed ? undefined : before?.shownFailure
}

export interface SavedResult extends Result {
  /** Whether any file that the results depend on has changed since. */
  readonly stale: boolean
  /** Whether the project itself has changed since the last run. */
  readonly isEdited: boolean
}

export function savedResult(stage: Stage): SavedResult | undefined {
  const result = load().results[stage.n]
  if (!result) return undefined

  const stale = result.fingerprint !== fingerprint(stage, result.referenceProjects)
  return { ...result, stale, isEdited: stale && result.own !== hashTexts(ownAndSuite(stage)) }
}

/** The files of the project, and of those that it imports, that are known to have changed since the last run. */
export function filesChangedSince(stage: Stage, { sources = {}, referenceProjects }: SavedResult): readonly string[] {
  const now = Object.entries(hashSources(stage, referenceProjects))
  return now.filter(([path, hash]) => path in sources && sources[path] !== hash).map(([path]) => path)
}

/** The milestones that have passed their own tests, and whose files have not changed since. */
export function passingMilestones(stage: Stage): readonly Milestone[] {
  const passed = load().results[stage.n]?.passed ?? []
  if (passed.length === 0) return []
  const files = ownAndSuite(stage)
  return passed.filter(({ hash, ignored }) => hash === hashTexts(files, ignored))
}

export function removeResult({ n }: Stage): void {
  const saved = load()
  const others = Object.entries(saved.results).filter(([key]) => key !== String(n))
  save({ ...saved, results: Object.fromEntries(others) })
}

/**
 * Counts one more hint for a test, or for none in particular.
 * @returns how many hints have been shown for that test before
 */
export function recordHintShown({ n }: Stage, test = ""): number {
  const { hints, ...rest } = load()
  const shown = hints[n]?.test === test ? hints[n].shown : 0
  save({ ...rest, hints: { ...hints, [n]: { test, shown: shown + 1 } } })
  return shown
}

export const savedChoice = (): Choice | undefined => load().choice

export function saveChoice(choice: Choice): void {
  save({ ...load(), choice })
}

export const wonLevels = (): readonly string[] => load().won

export function saveWin(level: string): void {
  const saved = load()
  if (!saved.won.includes(level)) save({ ...saved, won: [...saved.won, level] })
}

const ownAndSuite = (stage: Stage): ReadonlyMap<string, string> =>
  readTexts([...ownFiles(stage), ...suiteSources(stage)])

function hashTexts(files: ReadonlyMap<string, string>, ignored: readonly string[] = []): string {
  return hashFiles([...files].filter(([path]) => !ignored.includes(path))).slice(0, 16)
}

/** The files of the project, and of those that it imports unless they come from the reference solution. */
function sourcesOf(stage: Stage, referenceProjects: readonly number[]): readonly string[] {
  const imported = importedStages(stage).filter(({ n }) => !referenceProjects.includes(n))
  return [...imported, stage].flatMap((project) => projectFiles(project))
}

function hashSources(stage: Stage, referenceProjects: readonly number[]): Record<string, string> {
  return Object.fromEntries(sourcesOf(stage, referenceProjects).map((path) => [path, hashTexts(readTexts([path]))]))
}

/** A hash of the files that a result depends on: the sources and the suite. */
function fingerprint(stage: Stage, referenceProjects: readonly number[]): string {
  return hashTexts(readTexts([...sourcesOf(stage, referenceProjects), ...suiteSources(stage)]))
}
