/** `workshop grade --no-course`: runs suites over a class, and prints a row for each student. It stores nothing. */
import { discardFoundWork, findSubmissions } from "../../grade/collect/find-submissions.ts"
import { formatAuthors, isMainWork, type FoundWork } from "../../grade/collect/source.ts"
import type { ProjectFiles, Result } from "../../grade/facts/facts.ts"
import { gradeOne } from "../../grade/grade-one.ts"
import { startGraders, type Graders } from "../../grade/run/graders.ts"
import { defaultCourse } from "../../grade/settings/course-folder.ts"
import type { Stage } from "../../../course/stages.ts"
import { withCleanUp } from "../../../lib/clean-up.ts"
import { inParallel } from "../../../lib/concurrency.ts"
import { hashFiles } from "../../../lib/files.ts"
import { print, progressLine } from "../../../lib/text/output.ts"
import { count, dim, messageOf } from "../../../lib/text/style.ts"
import { isExample, requireIsolation } from "../isolation.ts"
import { cellsFor, formatTables, notJudged, type Cells, type Table } from "./class-table.ts"
import { poll } from "./poll.ts"
import { printSourceWarnings } from "./summary.ts"

interface ClassOptions {
  readonly projects: readonly Stage[]
  readonly jobs: number
  readonly requireBubblewrap: boolean
}

/** @returns whether everybody's work could be judged */
export async function gradeWithoutCourse(path: string, options: ClassOptions): Promise<boolean> {
  const source = findSubmissions(path, { fetchClones: false })
  printSourceWarnings(source)
  await requireSandboxFor(path, source.work, options)

  const tables = await withCleanUp(async (after) => {
    const graders = await startGraders(defaultCourse(), after)
    return await runClass(source.work, { ...options, graders })
  })
  print(formatTables(tables))

  return tables.every(({ rows }) => rows.every(({ kind }) => kind !== "unknown"))
}

async function requireSandboxFor(
  path: string,
  work: readonly FoundWork[],
  { projects, requireBubblewrap }: ClassOptions,
  more: readonly string[] = [],
): Promise<void> {
  if (!requireBubblewrap || work.every((found) => isExample(path, found))) return
  await requireIsolation(["grade", path, projects.map(({ n }) => n).join(), "--no-course", ...more])
}

export async function watchWithoutCourse(path: string, options: ClassOptions): Promise<never> {
  return await withCleanUp(async (after) => {
    const update = followClass(path, { ...options, graders: await startGraders(defaultCourse(), after) })
    await update()
    return await poll(update)
  })
}

/**
 * Returns a function that looks at the source again, and prints the tables if they have changed. In a folder of clones,
 * it fetches what the students have pushed.
 */
export function followClass(path: string, options: RunOptions): () => Promise<void> {
  const graders = rememberingResults(options.graders)
  let shown: string | undefined

  return async () => {
    discardFoundWork()
    const source = findSubmissions(path)
    await requireSandboxFor(path, source.work, options, ["--watch"])
    const tables = formatTables(await runClass(source.work.filter(isMainWork), { ...options, graders }))

    const state = [tables, ...source.skipped, ...source.warnings].join("\n")
    if (state === shown) return
    shown = state

    printSourceWarnings(source)
    print(tables)
    print(dim(`This was at ${new Date().toLocaleTimeString("en-GB")}. Watching for changes, until Ctrl-C.\n`))
  }
}

/** Runs the same files only once. A run without a result is tried again. */
function rememberingResults({ check, run }: Graders): Graders {
  const results = new Map<string, Result>()

  async function runOnce(stage: Stage, files: ProjectFiles, isTrusted: boolean): Promise<Result> {
    const key = `${stage.n} ${hashFiles(files)}`
    const result = results.get(key) ?? (await run(stage, files, isTrusted))
    results.set(key, result)
    return result
  }

  return { check, run: runOnce }
}

interface RunOptions extends ClassOptions {
  readonly graders: Graders
}

async function runClass(all: readonly FoundWork[], { projects, graders, jobs }: RunOptions): Promise<readonly Table[]> {
  // The table is about the required tests, so a file that could only earn a bonus need not be readable.
  const defaults = defaultCourse()
  const course = { ...defaults, settings: { ...defaults.settings, bonusPercent: 0 } }

  const students = all.map((work) => ({ work, cells: new Map<Stage, Cells>() }))
  const runs = projects.flatMap((stage) => students.map((student) => ({ stage, ...student })))

  const line = progressLine()
  let done = 0

  await inParallel([...runs], jobs, async ({ stage, work, cells }) => {
    line.show(() => `${done} of ${count(runs.length, "submission")} run`)
    try {
      const { row } = await gradeOne(course, graders, work, [stage])
      for (const score of row.projects) cells.set(stage, cellsFor(score, course.settings))
    } catch (error) {
      cells.set(stage, notJudged(messageOf(error)))
    }
    done++
  })
  line.clear()

  return projects.map((stage) => {
    const rows = students.flatMap(({ work, cells }) => {
      const own = cells.get(stage)
      return own ? [{ name: formatAuthors(work), ...own }] : []
    })
    return { stage, rows }
  })
}
