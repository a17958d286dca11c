/**
 * Creates and opens a course folder, which holds everything about one course's scores: see
 * docs/contributing/design.md#the-gradebook.
 */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import { writeAtomically } from "#host/files"
import { formatProjects, stages, type Stage } from "../../../course/stages.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { formatSome } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { readText } from "../../text-files.ts"
import { readClassList } from "../../people/class-list.ts"
import { isSamePerson, type Person } from "../../people/person.ts"
import { formatRoster, Roster } from "../../people/roster.ts"
import { readComments, type CommentFile } from "./comments.ts"
import { formatOfCourse, migrateCourse } from "./folder-format.ts"
import { courseFiles } from "./layout.ts"
import { hideFromGit, requirePrivatePlace } from "./private-place.ts"
import { nothingPrivate, openPrivate, type PrivateTests } from "./private.ts"
import { defaultPoints, parseSettings, type Settings } from "./settings.ts"
import {
  commitOfClone,
  digestInClone,
  formatSuitesSetting,
  parseSuitesSetting,
  type SuitesVersion,
} from "./suites-version.ts"
import { machineTimeZone } from "./times.ts"

/** What the instructor has decided. The facts that these decisions apply to are in `facts/`. */
export interface Course {
  readonly folder: string
  readonly settings: Settings
  /** The version of the suites that decides the scores: see `suites-version.ts`. */
  readonly suites: SuitesVersion
  readonly privateTests: PrivateTests
  readonly comments: readonly CommentFile[]
}

export const settingsPath = (folder: string): string => join(folder, courseFiles.settings)

/**
 * Reads a course's settings, private tests and comments.
 * @throws UsageError if there is no course in the folder, or if a setting is wrong
 */
export function openCourse(folder: string): Course {
  if (!isCourse(folder)) {
    throw new UsageError(
      `${settingsPath(folder)} does not exist. Name your course folder with --course, or create one with: npx workshop grade`,
    )
  }

  const settings = parseSettings(settingsPath(folder), readText(settingsPath(folder)))
  const suites = parseSuitesSetting(settings.suites)?.version
  if (suites === undefined) {
    throw settings.errorAt(["suites"], `expected a version. For this clone, write "suites: ${formatSuitesSetting()}"`)
  }

  return { folder, settings, suites, privateTests: openPrivate(folder), comments: readComments(folder) }
}

/** Whether this clone's version of a project's suite differs from the course's. */
export function hasOtherSuite({ suites, privateTests }: Course, stage: Stage): boolean {
  return privateTests.suiteFoldersFor(stage).some((folder) => suites.get(folder) !== digestInClone(folder))
}

/** If this clone has another suite for one of these projects, returns an explanation with the two ways to go on. */
export function describeOtherSuites(course: Course, projects: readonly Stage[]): string | undefined {
  if (!projects.some((stage) => hasOtherSuite(course, stage))) return undefined

  // All of the course's projects that differ are named, since the new value runs all of them again.
  const { settings } = course
  const differing = formatProjects(
    stages.filter((stage) => stage.n in settings.projects && hasOtherSuite(course, stage)),
  )

  const goBack = describeWayBack(parseSuitesSetting(settings.suites)?.commit)
  const goForward = `write "suites: ${formatSuitesSetting()}" in ${courseFiles.settings}`
  return `For ${differing}, this clone has another version of the suites than the course, so it runs nothing there. To keep the course's version, ${goBack}. To grade ${differing} again with this clone's, ${goForward}.`
}

function describeWayBack(commit: string | undefined): string {
  if (commit === undefined) return "use the clone that it was started with"
  if (commit === commitOfClone()) return 'undo the changes to this clone that "git status" shows'
  return `run "git checkout ${commit}" and "npm ci"`
}

/**
 * Whether a folder already has a course. If not, one can be created in it.
 * @throws UsageError if the folder is in use for something else, could reach students, or has a newer format
 */
export function isCourse(folder: string): boolean {
  requirePrivatePlace(folder)
  if (!existsSync(folder)) return false
  if (!statSync(folder).isDirectory()) throw new UsageError(`--course ${folder}: not a folder`)

  const names = readdirSync(folder).filter((name) => !name.startsWith(".") && !name.endsWith(".tmp"))
  if (names.includes(courseFiles.settings)) {
    formatOfCourse(folder)
    hideFromGit(folder)
    return true
  }

  if (existsSync(join(folder, courseFiles.collections))) {
    throw new UsageError(`${settingsPath(folder)} is missing. Restore it, since no score can be computed without it`)
  }

  const { roster, comments, tests, bugs, questions, format } = courseFiles
  const others = names.filter((name) => ![roster, comments, tests, bugs, questions, format, "README.md"].includes(name))
  if (others.length > 0) {
    throw new UsageError(
      `--course ${folder}: this folder contains ${formatSome(others)}, but no ${courseFiles.settings}. Name your course folder, or a new one`,
    )
  }

  hideFromGit(folder)
  return false
}

/** The text of a new `course.yaml`, with every default and a comment on each. */
function formatDefaultSettings(): string {
  const projects = stages.map((stage) => `  ${stage.n}: { points: ${defaultPoints(stage)} }`)

  return readFileSync(join(courseRoot, "workshop/teach/grade/settings/course.yaml.in"), "utf8")
    .replace("TIME_ZONE", machineTimeZone())
    .replace("SUITES", formatSuitesSetting())
    .replace("PROJECTS", projects.join("\n"))
}

/** The default settings, for a run without a course folder. It stores no result, and so needs no version. */
export function defaultCourse(): Course {
  const settings = parseSettings(courseFiles.settings, "timeZone: UTC")
  return { folder: "", settings, suites: new Map(), privateTests: nothingPrivate, comments: [] }
}

const gitAttributes = `# A fact's name has its checksum, so git must not change line endings.
* -text
`

/** Writes the default settings, and what git needs if the folder becomes a repository. */
export function createCourse(folder: string): void {
  hideFromGit(folder)

  const files = {
    ".gitignore": `/${courseFiles.out}\n*.tmp\n`,
    ".gitattributes": gitAttributes,
    [courseFiles.settings]: formatDefaultSettings(),
  }

  for (const [name, text] of Object.entries(files)) {
    if (!existsSync(join(folder, name))) writeAtomically(join(folder, name), text)
  }
  migrateCourse(folder)
}

export const rosterPath = (folder: string): string => join(folder, courseFiles.roster)

/**
 * Writes a roster with these people, if the course has neither a roster nor any facts yet. Later, a missing roster is
 * an error, because a new one would silently leave out whoever is not in this week's download.
 * @returns how many students it wrote
 */
export function startRoster(folder: string, people: readonly Person[]): number {
  if (existsSync(rosterPath(folder)) || hasFacts(folder)) return 0

  // On Gradescope, a student can be in several submissions.
  const distinct = people.filter((person, i) => !people.slice(0, i).some((other) => isSamePerson(person, other)))
  writeAtomically(rosterPath(folder), formatRoster(distinct))
  return distinct.length
}

function hasFacts(folder: string): boolean {
  return [courseFiles.submissions, courseFiles.results].some((name) => existsSync(join(folder, name)))
}

/** @throws UsageError if the roster cannot be read, or if it is missing although work has been collected */
export function readRoster(folder: string): Roster {
  const isNew = !existsSync(rosterPath(folder)) && !hasFacts(folder)
  return new Roster(isNew ? { heading: [], rows: [] } : readClassList(rosterPath(folder)))
}
