/** For the same collected work and settings, the scores do not depend on how the grading was done. */
import { readFileSync } from "node:fs"
import { dirname, join } from "node:path"
import fc from "fast-check"
import { expect, test } from "vitest"
import { removeTempFolder } from "#host/temp-folders"
import { parseCsv } from "../../../teach/csv.ts"
import { FactStore } from "../../../teach/grade/facts/fact-store.ts"
import { formatGrades } from "../../../teach/grade/out/grades-csv.ts"
import { publish } from "../../../teach/grade/publish.ts"
import type { Graders } from "../../../teach/grade/run/graders.ts"
import { isInShard, runMissing, type Shard } from "../../../teach/grade/run/run-missing.ts"
import { computeGradebook, missingRuns } from "../../../teach/grade/score/gradebook.ts"
import { openCourse, readRoster } from "../../../teach/grade/settings/course-folder.ts"
import { parseStage } from "../../../course/stages.ts"
import { filesIn, readFiles, writeFiles } from "../../../lib/files.ts"
import { memoize } from "../../../lib/memoize.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { collectAll, expectedRows, filesOf, madeUpClass, resultFor, type MadeUpClass } from "./made-up-class.ts"

/** One `workshop grade`. */
interface Grading {
  readonly kind: "grade"
  readonly shard: Shard | undefined
  readonly jobs: number
  /** How many suites end before it is killed, or before its machine can run no more. */
  readonly survives: number
  readonly end: "killed" | "failing"
}

/** Copies the other folder's results into this one. */
interface Copying {
  readonly kind: "copy"
  /** If the copying is killed, it leaves half a file, under its own name as `cp` does, or under a temporary one. */
  readonly killed: { readonly after: number; readonly suffix: string } | undefined
}

type Action = (Grading | Copying) & { readonly isAtHome: boolean }

const shard = fc
  .integer({ min: 1, max: 3 })
  .chain((count) => fc.record({ index: fc.integer({ min: 1, max: count }), count: fc.constant(count) }))

const grading = fc.record({
  kind: fc.constant("grade"),
  isAtHome: fc.boolean(),
  shard: fc.option(shard, { nil: undefined, freq: 2 }),
  jobs: fc.integer({ min: 1, max: 3 }),
  survives: fc.nat(5),
  end: fc.constantFrom("killed", "failing"),
})

const killed = fc.record({ after: fc.nat(2), suffix: fc.constantFrom("", ".0123abcd.tmp") })
const copying = fc.record({
  kind: fc.constant("copy"),
  isAtHome: fc.boolean(),
  killed: fc.option(killed, { nil: undefined }),
})

const actions: fc.Arbitrary<readonly Action[]> = fc.array(fc.oneof(grading, copying), { minLength: 2, maxLength: 8 })

/** Creates a course folder, and adds the collections in the given order. */
function makeCourse(madeUp: MadeUpClass, order: "forwards" | "backwards"): string {
  const collected = collectAll(madeUp)
  const folder = makeFolder(filesOf(madeUp, collected))

  for (const { collection, submissions } of order === "forwards" ? collected : collected.toReversed()) {
    new FactStore(folder).addCollection(collection, submissions)
  }
  return folder
}

/** The settings never change here, and parsing them for every check would take most of the time. */
const courseIn = memoize(openCourse)

const gradebookIn = (folder: string) =>
  computeGradebook(courseIn(folder), readRoster(folder), new FactStore(folder).read())

/** Does what the command does, but calls `runSuite` in place of the real suites. */
async function runSuites(folder: string, { shard, jobs }: Pick<Grading, "shard" | "jobs">, runSuite: Graders["run"]) {
  const store = new FactStore(folder)
  const runs = missingRuns(gradebookIn(folder)).filter((run) => !shard || isInShard(run, shard))
  return await runMissing(runs, { store, runSuite, isolationOf: () => "bubblewrap", jobs, onRun: () => undefined })
}

async function grade(folder: string, grading: Grading, scheduler: fc.Scheduler): Promise<void> {
  let ended = 0

  const problems = await runSuites(folder, grading, async (stage, files) => {
    await scheduler.schedule(Promise.resolve(), "a suite ends")
    if (++ended <= grading.survives) return resultFor(stage, files)

    if (grading.end === "killed") await new Promise(() => undefined) // a killed process does nothing more
    throw new Error("the disk is full")
  })

  await scheduler.schedule(Promise.resolve(), "a run publishes")
  if (!grading.shard) publish(folder, new FactStore(folder), { problems, isLive: false })
}

function copyResults(from: string, to: string, killed?: Copying["killed"]): void {
  const files = [...readFiles(filesIn("results", from), from)]
  if (!killed) return writeFiles(to, files)

  const after = killed.after % Math.max(1, files.length)
  const halves = files
    .slice(after, after + 1)
    .map(([path, bytes]) => [path + killed.suffix, bytes.subarray(0, bytes.length / 2)] as const)
  writeFiles(to, [...files.slice(0, after), ...halves])
}

const rowsOf = (grades: string) => parseCsv("grades.csv", grades).slice(1)

/** The text of `grades.csv`, if there is one. */
const publishedIn = (folder: string): readonly string[] =>
  filesIn("out", folder).includes("out/grades.csv") ? [readFileSync(join(folder, "out/grades.csv"), "utf8")] : []

/** Checks both the published scores and those that would be published now. */
function expectPendingOrFinal(folder: string, final: readonly (readonly string[])[]): void {
  for (const grades of [formatGrades(gradebookIn(folder)), ...publishedIn(folder)]) {
    const settled = rowsOf(grades).map((row, i) => row.map((cell, j) => (cell === "pending" ? final[i]?.[j] : cell)))
    expect(settled).toEqual(final)
  }
}

/** Runs every shard once, which must leave nothing to do, and publishes. */
async function finish(folder: string, count: number): Promise<readonly string[]> {
  for (let index = 1; index <= count; index++) {
    await runSuites(folder, { shard: { index, count }, jobs: 1 }, (stage, files) =>
      Promise.resolve(resultFor(stage, files)),
    )
  }

  publish(folder, new FactStore(folder), { problems: [], isLive: false })
  return publishedIn(folder)
}

async function checkHistory(madeUp: MadeUpClass, history: readonly Action[], scheduler: fc.Scheduler): Promise<void> {
  const final = expectedRows(madeUp)
  const home = makeCourse(madeUp, "forwards")
  const away = makeCourse(madeUp, "backwards")
  const errors: unknown[] = []

  async function perform(action: Action): Promise<void> {
    const [here, other] = action.isAtHome ? [home, away] : [away, home]
    await scheduler.schedule(Promise.resolve(), `${action.kind} begins`)

    if (action.kind === "grade") await grade(here, action, scheduler)
    else copyResults(other, here, action.killed)
  }

  for (const action of history) perform(action).catch((error: unknown) => errors.push(error))

  while (scheduler.count() > 0) {
    await scheduler.waitNext(1)
    await new Promise(setImmediate) // lets the run go on until it next waits for the scheduler
    for (const folder of [home, away]) expectPendingOrFinal(folder, final)
  }
  expect(errors).toEqual([])

  copyResults(away, home)
  const [merged = ""] = await finish(home, 3)
  expect(rowsOf(merged)).toEqual(final)
  expect(await finish(away, 1)).toEqual([merged])

  for (const folder of [home, away]) removeTempFolder(dirname(folder))
}

test("any order, repetition, sharding, interleaving, killing and merging of runs gives the same grades.csv", async () => {
  await fc.assert(fc.asyncProperty(madeUpClass, actions, fc.scheduler(), checkHistory), { seed: 110, numRuns: 25 })
})

test("a partner's extension counts even if the same files were first collected without the partner", async () => {
  const upload = { stage: parseStage("4"), code: 5, daysLate: 2, voided: undefined }
  const uploads = [["ada"], ["ada", "ben"]].map((authors) => ({ ...upload, authors }))

  const [grades] = await finish(makeCourse({ uploads, extensions: { ben: 2 }, handScores: {} }, "forwards"), 1)
  expect(grades).toContain("ada,,,10,10,10")
})
