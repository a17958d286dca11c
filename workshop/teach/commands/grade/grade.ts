/**
 * The command `workshop grade`. It collects work from a source, runs what has no result yet, and writes the scores of
 * the whole class. `teach/grade/` does each of these steps.
 */
import { availableParallelism } from "node:os"
import { resolve, sep } from "node:path"
import { collect, type Collected } from "../../grade/collect/collect.ts"
import { findSubmissions } from "../../grade/collect/find-submissions.ts"
import { withGroupsResolved } from "../../grade/collect/moodle-groups.ts"
import { formatAuthors, type IsStudent, type Source } from "../../grade/collect/source.ts"
import { FactStore } from "../../grade/facts/fact-store.ts"
import { hasCodeToRun, type Collection, type Entry } from "../../grade/facts/facts.ts"
import { describeProblems } from "../../grade/out/open-questions.ts"
import { decisionsIn, publish, readGradebook, recordOwners } from "../../grade/publish.ts"
import type { Shard } from "../../grade/run/run-missing.ts"
import { isCourse, openCourse, readRoster } from "../../grade/settings/course-folder.ts"
import { requireProjects } from "../../grade/settings/settings.ts"
import { formatProjects, parseStages, type Stage } from "../../../course/stages.ts"
import { print, progressLine } from "../../../lib/text/output.ts"
import { count } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { requireIsolation, requireUnix, type IsolationOptions } from "../isolation.ts"
import { gradeInAutograder, type AutograderOptions } from "./autograder.ts"
import { printHistory } from "./history.ts"
import { createCourseIfMissing, createRosterIfMissing } from "./new-course.ts"
import { poll } from "./poll.ts"
import { runSuites } from "./run-suites.ts"
import { printCollected, printQuestion, printSummary, printWatching, type AddedCollection } from "./summary.ts"
import { gradeWithoutCourse, watchWithoutCourse } from "./without-course.ts"

interface GradeOptions extends AutograderOptions, IsolationOptions {
  readonly jobs?: number
  /** `false` after `--no-run`. */
  readonly run: boolean
  readonly shard?: Shard
  readonly watch?: boolean
  readonly onTime?: true
  readonly history?: string
}

/** What to collect. */
interface Request {
  readonly path: string
  readonly projects: readonly Stage[]
  readonly isDeclaredOnTime: true | undefined
}

/**
 * @param options  `course` is `false` after `--no-course`
 * @returns whether no score is pending, or with `--shard` and `--no-run`, whether that part of the work is done
 */
export async function grade(
  path: string | undefined,
  projects: string | undefined,
  { course, ...options }: Omit<GradeOptions, "course"> & { readonly course: string | false },
): Promise<boolean> {
  if (course !== false) return await gradeInCourse(path, projects, { ...options, course })

  const { jobs = availableParallelism(), run, shard, watch, history, gradescope, classroom50, onTime } = options
  const needsCourse = !run || (shard ?? onTime ?? history ?? gradescope ?? classroom50) !== undefined
  if (path === undefined || projects === undefined || needsCourse) {
    throw new UsageError(
      "--no-course: expected a source, projects and no other option but --watch, --jobs or --no-require-bubblewrap, as in: npx workshop grade ../class 4 --no-course",
    )
  }

  requireUnix("grade")
  const classOptions = { projects: parseStages(projects), jobs, requireBubblewrap: options.requireBubblewrap ?? true }
  return watch ? await watchWithoutCourse(path, classOptions) : await gradeWithoutCourse(path, classOptions)
}

async function gradeInCourse(
  path: string | undefined,
  projects: string | undefined,
  options: GradeOptions,
): Promise<boolean> {
  if (options.history !== undefined) {
    if (path !== undefined) throw new UsageError("--history: expected one student; put a name with spaces in quotes")
    printHistory(options.course, options.history)
    return true
  }

  requireUnix("grade")
  if (options.gradescope !== undefined || options.classroom50 !== undefined) {
    // A platform gives each submission a container of its own, in which bubblewrap seldom works.
    if (options.requireBubblewrap) await requireIsolation(["grade", path ?? ""])
    return await gradeInAutograder(path, projects, options)
  }

  const request = parseRequest(path, projects, options)
  if (options.watch) return await watch(request, options)

  // A shard must use the class's settings. New defaults would give results that nobody needs.
  if (options.shard) openCourse(options.course)

  if (request) {
    collectInto(options.course, request, lookAt(request, options.course))
  } else if (createCourseIfMissing(options.course)) {
    print(
      "Put your deadlines in there. Then name the submissions and the project, as in: npx workshop grade ../week-3 4",
    )
    return true
  }

  return await runAndPublish(options, request)
}

function parseRequest(
  path: string | undefined,
  projects: string | undefined,
  { course: folder, onTime }: GradeOptions,
): Request | undefined {
  if (path === undefined && onTime) {
    throw new UsageError("--on-time: expected the source that it is about, as in: grade ../week-3 4 --on-time")
  }
  if (path === undefined) return undefined
  if (projects === undefined) {
    throw new UsageError(
      "expected a source and the projects to collect from it, as in: npx workshop grade ../week-3 4\nTo grade again what has been collected, leave out both",
    )
  }

  if ((resolve(folder) + sep).startsWith(resolve(path) + sep)) {
    throw new UsageError(`${path}: the course folder ${folder} is in there; name a folder that has only submissions`)
  }
  return { path, projects: parseStages(projects), isDeclaredOnTime: onTime }
}

type Look = Source & { readonly time: number }

/** Looks at the source, but only once the settings are known to be right. Nothing is written yet. */
function lookAt({ path, projects }: Request, folder: string): Look {
  if (isCourse(folder)) requireProjects(openCourse(folder).settings, projects)

  // The time is taken first. What the look does not find was then missing at this time too.
  const time = Date.now()
  const source = findSubmissions(path, { isStudent: isStudentIn(folder) })
  const work = withGroupsResolved(source.work, readRoster(folder).classList, () =>
    collectionsApartFrom(projects, folder),
  )
  return { ...source, work, time }
}

/** The collections of the other projects that are not void. */
function collectionsApartFrom(projects: readonly Stage[], folder: string): readonly Collection[] {
  const voided = isCourse(folder) ? openCourse(folder).settings.void.map(({ collection }) => collection) : []
  const { collections } = new FactStore(folder).read()
  return collections.filter(({ id, project }) => !voided.includes(id) && !projects.some(({ n }) => n === project))
}

function isStudentIn(folder: string): IsStudent {
  const roster = readRoster(folder)
  const aliases = isCourse(folder) ? Object.keys(openCourse(folder).settings.aliases) : []
  return (name) => aliases.includes(name) || roster.named(name).length > 0 || roster.mentionedIn(name).length > 0
}

/** The source or the project is probably the wrong one if no work can be read, and nothing else is from a student. */
function requireWork({ path, projects }: Request, collected: readonly Collected[], isStudent: IsStudent): void {
  const isOfStudent = ({ authors }: Entry): boolean =>
    authors.some(({ student, id }) => id !== null || isStudent(student))
  const isWork = (entry: Entry): boolean =>
    entry.submission !== null && (entry.unreadable === undefined || isOfStudent(entry))

  const absent = projects.filter((_, i) => !collected[i]?.collection.entries.some(isWork))
  if (absent.length === 0) return

  const [reason] = collected
    .flatMap(({ collection }) => collection.entries)
    .flatMap(({ unreadable }) => unreadable ?? [])
  const example = reason === undefined ? "" : `\nFor example, ${reason}`
  throw new UsageError(`${path}: no work on ${formatProjects(absent)} was found, so nothing was collected${example}`)
}

function collectInto(folder: string, request: Request, look: Look): void {
  const { path, projects, isDeclaredOnTime } = request
  const line = progressLine()
  const showProgress = (done: number): void => line.show(() => `${done} of ${count(look.work.length, "upload")} read`)
  const collected = collect(look, projects, { source: path, time: look.time, isDeclaredOnTime }, showProgress)
  line.clear()

  requireWork(request, collected, isStudentIn(folder))

  createCourseIfMissing(folder)
  const authors = look.work.flatMap((work) => work.authors)
  createRosterIfMissing(folder, authors, path)

  printCollected(openCourse(folder).settings, look, addToCourse(folder, collected))
}

function addToCourse(folder: string, collected: readonly Collected[]): readonly AddedCollection[] {
  const store = new FactStore(folder)
  recordOwners(folder, store)

  const keyOf = (entry: Entry): string => `${entry.submission ?? ""} ${formatAuthors(entry)}`
  const known = new Set(store.read().collections.flatMap(({ entries }) => entries.map(keyOf)))

  return collected.map(({ collection, submissions, uploads }) => {
    store.addUploads(uploads)
    store.addCollection(collection, submissions)

    const added = collection.entries.filter((entry) => hasCodeToRun(entry) && !known.has(keyOf(entry)))
    return { collection, added: added.length }
  })
}

/** @param request  its projects run first, so that two assistants who collect different ones do not run the same */
async function runAndPublish(options: GradeOptions, request: Request | undefined): Promise<boolean> {
  const first = request?.projects ?? []
  const { course: folder, jobs = availableParallelism(), shard, watch: isLive = false } = options
  const { requireBubblewrap = openCourse(folder).settings.requireBubblewrap, run: shouldRun } = options
  const store = new FactStore(folder, { demandsIsolation: requireBubblewrap && shouldRun })

  const commandIfRefused = requireBubblewrap ? commandToRepeat(options, isLive ? request : undefined) : undefined
  const problems = await runSuites(folder, store, { jobs, shard, first, shouldRun, commandIfRefused })
  if (shard) {
    if (problems.length > 0) describeProblems(readGradebook(folder, store), problems).forEach(printQuestion)
    print("When all shards are done and their results are in one folder, run: npx workshop grade")
    return problems.length === 0
  }

  const { gradebook, changes, assumptions } = publish(folder, store, { problems, isLive })
  assumptions.forEach(printQuestion)
  if (isLive) {
    printWatching(folder)
    return true
  }

  const isComplete = printSummary(folder, gradebook, { changes, problems })
  return isComplete || !options.run
}

/** What has been collected stays, so the command needs no source unless it goes on watching one. */
function commandToRepeat({ course, shard }: GradeOptions, watched?: Request): readonly string[] {
  return [
    "grade",
    ...(watched ? [watched.path, watched.projects.map(({ n }) => n).join(), "--watch"] : []),
    ...(course === "course" ? [] : ["--course", course]),
    ...(shard ? ["--shard", `${shard.index}/${shard.count}`] : []),
  ]
}

const commitsIn = ({ work }: Look): string => JSON.stringify(work.map(({ authors, commit }) => [authors, commit]))

/** Collects again whenever somebody has pushed, and grades again whenever the instructor has edited a setting. */
async function watch(request: Request | undefined, options: GradeOptions): Promise<never> {
  if (!request) throw new UsageError("--watch: expected a source and projects, as in: grade ../raft-course 4-5 --watch")

  const folder = options.course
  let previous: Look | undefined
  let published: string | undefined

  async function update(look: Look, request: Request): Promise<void> {
    const hasPushed = !previous || commitsIn(look) !== commitsIn(previous)
    if (hasPushed) {
      // Of the looks that find nothing new, only the last is kept, since it proves the most about the time of the push.
      if (previous) {
        addToCourse(folder, collect(previous, request.projects, { source: request.path, time: previous.time }))
      }
      collectInto(folder, request, look)
    }
    previous = look

    const decisions = decisionsIn(folder)
    if (hasPushed || decisions !== published) await runAndPublish(options, request)
    published = decisions
  }

  const first = lookAt(request, folder)
  if (first.fetched.length === 0) {
    throw new UsageError(`--watch: ${request.path} is neither a clone of the class's repository nor a folder of clones`)
  }
  await update(first, request)
  return await poll(() => update(lookAt(request, folder), request))
}
