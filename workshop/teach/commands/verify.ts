/**
 * The command `workshop verify`, which tests the suites themselves and prints a table of the results.
 * `workshop/teach/verify/` does the work. A planted bug "survives" if no test catches it.
 */
import { writeFileSync } from "node:fs"
import { withCleanUp } from "../../lib/clean-up.ts"
import { parseStage, stages, type Stage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { print, progressLine } from "../../lib/text/output.ts"
import { count, dim, green, icon, red, formatWarning, wrap, formatJson } from "../../lib/text/style.ts"
import type { TestOutcome } from "../../test-runner/run/outcome.ts"
import { writeCaughtBy } from "../verify/caught-by.ts"
import { problemsIn } from "../verify/change-problems.ts"
import { allChanges, type DiffChange } from "../verify/changes.ts"
import { jobName, jobsOf, type Job } from "../verify/jobs.ts"
import { findCatchers, judge, whySurvived, type StageVerdict, type Tally } from "../verify/judge.ts"
import type { Depth } from "../verify/depth.ts"
import { runJobs } from "../verify/run-jobs.ts"
import { safetyProblem } from "../verify/safety.ts"
import { ticketProblems } from "../verify/tickets.ts"
import { conclusiveKinds } from "../../test-runner/suite/protocol.ts"
import { findBug } from "../../raft/loader/changed-rafts.ts"

interface VerifyOptions {
  readonly json?: string
  readonly quick?: boolean
  readonly full?: boolean
  readonly bug?: string
  readonly record?: boolean
}

const leftOutIfQuick =
  "--quick has left out the required tests on the reference, the safety tests on the harmless bugs, and most runs on the variants of earlier projects."

/**
 * `workshop verify`: checks that the reference and the variants pass each suite, that the skeleton and the planted bugs
 * fail it, and that the required tests and the lesson steps can be finished as the spec says.
 */
export async function verify(projectArgument: string | undefined, options: VerifyOptions): Promise<boolean> {
  const { json, bug, record = false } = options
  const depth = depthOf(options)
  const wanted = projectArgument === undefined ? stages : [parseStage(projectArgument)]

  const changes = allChanges().filter(({ stage }) => wanted.includes(stage))
  const problems = problemsIn(bug === undefined ? changes : changes.filter((change) => isNamed(bug, change)))
  for (const problem of problems) print(`${icon.fail} ${wrap(problem, 2)}`)
  if (problems.length > 0) return false

  const jobs = wanted.flatMap((stage) => jobsOf(stage, depth))
  if (bug !== undefined) return await verifyBug(jobs, bug, depth)

  const results = new Map<Job, readonly TestOutcome[]>()
  const line = progressLine()
  const start = performance.now()
  await withCleanUp((after) =>
    runJobs(after, jobs, depth, (job, tests) => {
      results.set(job, tests)
      line.show(() => `${runsIn(results.keys())} of ${count(runsIn(jobs), "run")}`)
    }),
  )
  line.clear()

  if (record) {
    for (const stage of wanted) writeCaughtBy(stage, findCatchers(stage, results))
  }

  const verdicts = wanted.map((stage) => judge(stage, results))
  const effort = `${count(runsIn(jobs), "run")} in ${((performance.now() - start) / 1000).toFixed(1)} s`
  print(dim("project  reference   skeleton   planted bugs  variants   required  lesson steps"))
  verdicts.forEach(printVerdict)
  const areTicketsGood = await verifyTickets(wanted)
  const isGood = areTicketsGood && verdicts.every((verdict) => verdict.problems.length === 0)
  if (isGood) warnOfClashingVariants(jobs, results)

  if (json !== undefined) writeFileSync(json, formatJson(verdicts))
  print(`\n${isGood ? green("Verification passed.") : red("Verification failed.")} ${dim(effort)}`)
  if (depth === "quick") print(dim(wrap(leftOutIfQuick, 0)))
  return isGood
}

async function verifyTickets(wanted: readonly Stage[]): Promise<boolean> {
  let isGood = true
  for (const stage of wanted) {
    const problems = await ticketProblems(stage)
    if (problems?.length === 0) print(`${icon.pass} Project ${stage.n}'s ticket can be won, but not trivially.`)

    for (const claim of problems ?? []) {
      isGood = false
      print(`${icon.fail} In project ${stage.n}'s ticket, it is not true that ${claim}.`)
    }
  }
  return isGood
}

function depthOf({ quick, full }: VerifyOptions): Depth {
  if (quick) return "quick"
  return full ? "full" : "usual"
}

/**
 * Counts the runs in these jobs, for the progress line. Each variant counts as one run, so the total stays the same
 * when variants that ran together are run again one by one.
 */
function runsIn(jobs: Iterable<Job>): number {
  return [...jobs].reduce((runs, job) => runs + (job.kind === "variants" ? job.variants.length : 1), 0)
}

/**
 * Warns about variants that fail when they are combined, but pass one by one. That is no error, but it makes `verify`
 * slow, because they have to run again separately.
 */
function warnOfClashingVariants(jobs: readonly Job[], results: ReadonlyMap<Job, unknown>): void {
  const splitUp = jobs.filter((job) => !results.has(job))

  for (const job of splitUp) {
    const problem = `${jobName(job)}: these variants pass alone but not together, which makes this command slow.`
    const advice = "To keep two of them apart, see docs/contributing/projects.md#the-variants"
    print(formatWarning(`${problem} ${advice}`))
  }
}

function printVerdict(verdict: StageVerdict): void {
  const { stage, reference, skeleton, bugs, variants, requiredWork, firstSteps, steps, problems } = verdict
  const share = ({ passed, failed }: Tally): string => `${passed} of ${passed + failed}`
  const cells = [
    String(stage).padStart(5).padEnd(7),
    share(reference).padEnd(12),
    share(skeleton).padEnd(11),
    `${bugs.caught} of ${bugs.total}`.padEnd(14),
    `${variants.passed} of ${variants.total}`.padEnd(11),
    share(requiredWork).padEnd(10),
    share({ passed: firstSteps.passed + steps.passed, failed: firstSteps.failed + steps.failed }),
  ]

  print(`${problems.length === 0 ? icon.pass : icon.fail} ${cells.join("").trimEnd()}`)
  for (const problem of problems) print(`  ${icon.fail} ${wrap(problem, 4)}`)
}

/** `--bug` takes an id with or without its project's number, as in `6/commit-old-term`. */
const isNamed = (name: string, { id, stage }: Pick<DiffChange, "id" | "stage">): boolean =>
  name === id || name === `${stage.n}/${id}`

async function verifyBug(all: readonly Job[], id: string, depth: Depth): Promise<boolean> {
  const jobs = all.filter((job) => job.kind === "bug" && isNamed(id, { id: job.bug.id, stage: job.stage }))
  if (jobs.length === 0) {
    const searched = all.map(({ stage }) => stage)
    const { bug } = findBug(id, searched) // throws for an unknown id
    throw new UsageError(`--bug ${bug.id}: this is a correct variant, which no test should catch`)
  }

  let survivors = 0
  await withCleanUp((after) =>
    runJobs(after, jobs, depth, (job, tests) => {
      const problem = job.kind === "bug" ? (whySurvived(tests, job.bug) ?? safetyProblem(job.bug, tests)) : undefined
      if (problem !== undefined) survivors++

      const result = `${jobName(job)} ${problem ?? describeCatch(tests)}`
      print(`${problem === undefined ? icon.pass : icon.fail} ${wrap(result, 2)}`)
    }),
  )
  return survivors === 0
}

function describeCatch(tests: readonly TestOutcome[]): string {
  const catcher = tests.find(({ failure }) => failure && conclusiveKinds.has(failure.kind))
  return `caught by ${catcher?.id ?? ""} (${catcher?.title ?? ""}): ${catcher?.failure?.summary ?? ""}`
}
