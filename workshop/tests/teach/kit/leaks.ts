/**
 * Searches what students are given for what they must not have: the reference solutions, the suites, and an
 * instructor's files.
 */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { capstone } from "../../../course/capstone.ts"
import { readSkeletons, skeletonOf } from "../../../course/skeletons.ts"
import { filesIn, typeScriptFilesIn } from "../../../lib/files.ts"
import { courseRoot } from "../../../lib/roots.ts"
import type { Repository } from "../../helpers/clone.ts"

/** Texts that students can read, by path. */
export type PublishedTexts = ReadonlyMap<string, string>

const read = (path: string): string => readFileSync(join(courseRoot, path), "utf8")

/** Returns a text's lines, without imports, re-exports, blank lines, and what a formatter may change at their ends. */
function linesOf(text: string): readonly string[] {
  const withoutImports = text.replace(/^(import|export) [\w\s{},*]+ from ".*$/gm, "")
  const lines = withoutImports.split("\n").map((line) => line.trim().replace(/[,;]$/, ""))
  return lines.filter((line) => line !== "")
}

/**
 * The least length of a passage that counts as copied, in characters. Two programs often share a line by chance, but
 * rarely this much.
 */
const passageLength = 120

/** For each line, returns the passage that begins there: as few whole lines as reach `passageLength`. */
function passagesOf(text: string): readonly string[] {
  const passages: string[] = []
  let unfinished: readonly string[] = []

  for (const line of linesOf(text)) {
    const extended = [...unfinished.map((start) => `${start}\n${line}`), line]
    passages.push(...extended.filter(({ length }) => length >= passageLength))
    unfinished = extended.filter(({ length }) => length < passageLength)
  }

  return passages
}

/** The skeleton of a file in `solutions/`, or an empty string if it has none. */
function skeletonFor(solution: string): string {
  const inOtherLanguage = solution.replace("solutions/", "workshop/languages/")
  if (existsSync(join(courseRoot, inOtherLanguage))) return read(inOtherLanguage)
  return skeletonOf(solution.replace("solutions/", "projects/"))
}

/** Maps each passage of the solutions and the suites to its file. What a solution kept of its skeleton is no secret. */
function secretPassages(): ReadonlyMap<string, string> {
  const sources = new Map<string, string>()

  for (const path of [...filesIn("tests"), ...filesIn("solutions")]) {
    for (const passage of passagesOf(read(path))) sources.set(passage, path)
  }

  for (const path of filesIn("solutions")) {
    const skeleton = skeletonFor(path)
    if (!/notImplemented(Error)?\(/i.test(skeleton)) continue // with nothing left to write, it may be the solution

    for (const passage of passagesOf(skeleton)) sources.delete(passage)
  }

  // The adapter of the capstone's answer is the empty one, filled in.
  for (const passage of passagesOf(read(capstone.emptyAdapter))) sources.delete(passage)

  // The student's work keeps much of the skeletons, and follows the pages.
  for (const passage of Object.values(readSkeletons()).flatMap(passagesOf)) {
    if (sources.get(passage)?.startsWith("tests/verification/student-work/")) sources.delete(passage)
  }

  return sources
}

/** What two files have in common. */
interface Copy {
  /** The file that students get. */
  readonly path: string
  /** The file of a solution or a suite. */
  readonly source: string
  /** The first passage that both have. */
  readonly passage: string
  /** The number of passages that both have. */
  readonly size: number
}

/**
 * Code that students are given, although a solution or a suite has it too. Each entry has the file's name, which its
 * pages on the site contain as well, and the number of passages that we have read and accepted.
 */
const allowedCopies = [
  // Project 11's provided code does in a few places what a project asks for.
  { name: "codec.ts", source: "solutions/03-planning/optional/codec.ts", size: 7 },
  { name: "replies.ts", source: "solutions/10-the-system/replica.ts", size: 2 },
  { name: "start.ts", source: "solutions/10-the-system/optional/start.ts", size: 2 },
  { name: "progress.ts", source: "solutions/11-the-rest-of-raft/backtracking.ts", size: 3 },

  // This skeleton is complete: it only puts the chapters together.
  { name: "index.ts", source: "solutions/11-the-rest-of-raft/index.ts", size: 5 },

  // The suites describe the same messages.
  { name: "codec.ts", source: "tests/support/raft/contract-shapes.ts", size: 6 },
  { name: "codec.ts", source: "tests/11-the-rest-of-raft/support/project.ts", size: 1 },
  { name: "configuration.ts", source: "tests/11-the-rest-of-raft/support/configurations.ts", size: 1 },

  // Small helpers and types.
  { name: "random.ts", source: "solutions/09-simulation/optional/random.ts", size: 1 },
]

function isAllowed(copy: Copy): boolean {
  const entry = allowedCopies.find(({ name, source }) => copy.path.includes(name) && copy.source === source)
  return entry !== undefined && copy.size <= entry.size
}

/** Finds passages of the solutions and the suites, beyond the accepted ones. No folder is exempt. */
export function findCopies(published: PublishedTexts): readonly Copy[] {
  const sources = secretPassages()
  const copies = new Map<string, Copy>()

  for (const [path, text] of published) {
    for (const passage of new Set(passagesOf(text))) {
      const source = sources.get(passage)
      if (source === undefined) continue

      const key = `${path} from ${source}`
      const copy = copies.get(key) ?? { path, source, passage, size: 0 }
      copies.set(key, { ...copy, size: copy.size + 1 })
    }
  }

  return [...copies.values()].filter((copy) => !isAllowed(copy))
}

/** The least length of a line in `secretLines`, in characters. */
const longLine = 30

/**
 * The long lines that only the solutions and the suites have. Searching for them finds a short quotation in a document.
 * It finds nothing in our tools or in `projects/`, because a line that occurs there does not count as secret.
 */
export function secretLines(): ReadonlySet<string> {
  const linesIn = (folder: string) => typeScriptFilesIn(folder).flatMap((path) => linesOf(read(path)))
  const tools = ["workshop", "docs/tla", "docs/adapters"].flatMap(linesIn)
  const common = new Set([...Object.values(readSkeletons()).flatMap(linesOf), ...tools])

  const lines = [...linesIn("solutions"), ...linesIn("tests")]
  return new Set(lines.filter((line) => line.length >= longLine && !common.has(line)))
}

/** Lists the locations at which one of these lines is published, as `path: line`. */
export function findLines(published: PublishedTexts, wanted: ReadonlySet<string>): readonly string[] {
  return [...published].flatMap(([path, text]) => {
    const found = linesOf(text).filter((line) => wanted.has(line))
    return found.map((line) => `${path}: ${line}`)
  })
}

/**
 * The marker that every private file contains. It is one word in lower case, so that it survives a minifier and the
 * site's search index.
 */
const privateWord = "onlyfortheinstructor"

/** Gives an instructor's repository a private folder, a class's files, and work of their own. */
export function addPrivateFiles(instructor: Repository): void {
  const test = `import { test, group } from "#suite"
    group("4p", "Own", () => test("4p.1", "${privateWord}", { rules: [1] }, () => undefined))`
  const questions = { explanations: [{ text: privateWord, rubric: ["a", "b", "c"] }] }
  const code = `export const note = "${privateWord}"\n`
  const page = `# ${privateWord}\n`

  instructor.write("course/tests/04-the-log/own.test.ts", test)
  instructor.write("course/questions.json", JSON.stringify(questions))
  instructor.write("course/README.md", page)

  instructor.write("submissions/ada/projects/04-the-log/index.ts", code)
  instructor.write("course/course.yaml", page)
  instructor.write("course/roster.csv", privateWord)
  instructor.write("course/results/04-the-log/a.json", JSON.stringify(privateWord))
  instructor.write("course/out/students/ada/feedback.md", page)
  instructor.write("exam/key.csv", privateWord)
  instructor.write("docs/teach/notes.md", page)
  instructor.write("NOTES.md", page)

  instructor.solve("04-the-log")
  instructor.write("projects/04-the-log/helper.ts", code)
  instructor.write("projects/05-log-replication/mine.test.ts", code)
}

/** Lists the files that have something from `addPrivateFiles`. */
export function findPrivate(published: PublishedTexts): readonly string[] {
  return [...published].filter(([, text]) => text.includes(privateWord)).map(([path]) => path)
}
