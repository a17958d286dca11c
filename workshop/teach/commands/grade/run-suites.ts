/** Runs the suites for `workshop grade`, and shows the progress. */
import type { FactStore } from "../../grade/facts/fact-store.ts"
import type { Facts, RunId } from "../../grade/facts/facts.ts"
import { startGraders } from "../../grade/run/graders.ts"
import { isInShard, runMissing, type RunProblem, type Shard } from "../../grade/run/run-missing.ts"
import { computeGradebook, missingRuns } from "../../grade/score/gradebook.ts"
import {
  describeOtherSuites,
  hasOtherSuite,
  openCourse,
  readRoster,
  type Course,
} from "../../grade/settings/course-folder.ts"
import { stages, type Stage } from "../../../course/stages.ts"
import { isInterrupted, withCleanUp } from "../../../lib/clean-up.ts"
import { print, progressLine } from "../../../lib/text/output.ts"
import { count } from "../../../lib/text/style.ts"
import { findBubblewrap } from "../../../test-runner/sandbox/find-bubblewrap.ts"
import { isExample, requireIsolation } from "../isolation.ts"

interface RunSuitesOptions {
  readonly jobs: number
  readonly shard: Shard | undefined
  /** The projects to begin with. */
  readonly first: readonly Stage[]
  /** If not, the settings are still checked. */
  readonly shouldRun: boolean
  /** The words of a command that would run them again. It is `undefined` if bubblewrap is not required. */
  readonly commandIfRefused: readonly string[] | undefined
}

/**
 * Runs every submission that counts and has no result yet.
 * @returns why some of them still have none
 * @throws UsageError for a wrong setting or private test, or a missing sandbox, before any submission has run
 */
export async function runSuites(
  folder: string,
  store: FactStore,
  options: RunSuitesOptions,
): Promise<readonly RunProblem[]> {
  const { jobs, shard, first, shouldRun, commandIfRefused } = options
  const course = openCourse(folder)

  const facts = store.read()
  const missing = missingRuns(computeGradebook(course, readRoster(folder), facts))
  const wanted = shouldRun ? missing.filter((run) => !shard || isInShard(run, shard)) : []

  const hasDroppedTests = ({ n }: Stage): boolean => (course.settings.projects[n]?.dropped.length ?? 0) > 0
  const needed = stages.filter((stage) => hasDroppedTests(stage) || wanted.some(({ project }) => project === stage.n))
  const toCheck = needed.filter((stage) => !hasOtherSuite(course, stage))

  const canRun = ({ project }: RunId): boolean => toCheck.some(({ n }) => n === project)
  const runs = wanted.filter(canRun)
  const reason = describeOtherSuites(course, needed) ?? ""
  const heldBack = wanted
    .filter((run) => !canRun(run))
    .map((run): RunProblem => ({ run, kind: "other suites", reason }))
  if (toCheck.length === 0) return heldBack

  return await withCleanUp(async (after) => {
    after(() => {
      if (isInterrupted()) process.stderr.write("\ninterrupted: nothing is lost, and `npx workshop grade` continues\n")
    })

    const graders = await startGraders(course, after)
    for (const stage of toCheck) await graders.check(stage)
    if (runs.length === 0) return heldBack

    const isolationOf = await isolationsIn(course, facts)
    if (commandIfRefused && runs.some((run) => isolationOf(run) === "none")) await requireIsolation(commandIfRefused)

    const line = progressLine()
    const started = performance.now()
    let done = 0
    const showProgress = (): void => line.show(() => `${done} of ${count(runs.length, "submission")} run`)

    function onRun(): void {
      done++
      showProgress()
    }

    showProgress()
    const problems = await runMissing(inOrder(runs, first), { store, runSuite: graders.run, isolationOf, jobs, onRun })
    line.clear()

    const seconds = ((performance.now() - started) / 1000).toFixed(1)
    print(`Ran ${count(runs.length - problems.length, "submission")} in ${seconds} s.`)
    return [...heldBack, ...problems]
  })
}

/** Returns a function that says how a submission would be isolated on this machine. */
async function isolationsIn({ settings }: Course, { collections }: Facts) {
  const { bubblewrap } = await findBubblewrap()
  const examples = collections.flatMap(({ source, entries }) => entries.filter((entry) => isExample(source, entry)))

  return ({ submission }: RunId) => {
    if (settings.trusted.includes(submission)) return "trusted"
    if (bubblewrap) return "bubblewrap"
    return examples.some((entry) => entry.submission === submission) ? "example" : "none"
  }
}

/**
 * Sorts the runs by project, with those of `first` in front. Within a project, the order is random, so that assistants
 * who share a folder seldom run the same submission at the same time.
 */
function inOrder(runs: readonly RunId[], first: readonly Stage[]): readonly RunId[] {
  const rankOf = ({ project }: RunId): number =>
    first.some(({ n }) => n === project) ? project : stages.length + project
  const ranked = runs.map((run) => ({ run, rank: rankOf(run) + Math.random() }))
  return ranked.toSorted((a, b) => a.rank - b.rank).map(({ run }) => run)
}
