/** Fills in the README of an exported repository, which says who wrote which part. */
import { join, posix } from "node:path"
import { capstone } from "../../course/capstone.ts"
import { readText } from "#host/files"
import { isStudentTest } from "../../course/project-files.ts"
import { isWrittenByStudents, skeletonOf } from "../../course/skeletons.ts"
import { folder, stages, type Stage } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { formatList } from "../../lib/text/list.ts"
import { sectionsFor } from "../../lib/text/template.ts"
import type { Fallback } from "../../test-runner/compile/fallbacks.ts"
import type { Check } from "./checks.ts"
import { isScript, type LinkedFile } from "./linker.ts"
import type { RunningCode } from "./running-code.ts"
import { linesOf, templateFolder, type Author } from "./sources.ts"

export interface Description {
  /** The name of the repository's folder. */
  readonly name: string
  /** The project whose server it runs. */
  readonly stage: Stage
  readonly checks: readonly Check[]
  /** The functions that the student has begun, and in whose place the reference solution runs. */
  readonly begun: readonly Pick<Fallback, "name" | "file" | "project">[]
  readonly running: RunningCode
}

/** What each project's folder is for, in words for somebody who does not know the course. */
const purposes: Readonly<Record<Stage["n"], string>> = {
  1: "the store's commands, and the Redis protocol",
  2: "an exercise in event-driven design",
  3: "a server's state, its messages, and the network",
  4: "Raft's log",
  5: "log replication",
  6: "committing and applying entries",
  7: "leader election",
  8: "safety invariants and a fuzzer",
  9: "a deterministic simulator",
  10: "the server, its storage, sessions and the client",
  11: "the extensions that a Raft needs in production",
}

export function formatReadme(files: readonly LinkedFile[], description: Description): string {
  const { name, stage, checks, begun, running } = description
  const tests = files.filter(({ author, path }) => author === "student" && isStudentTest(path) && isScript(path))

  const facts = [`project ${stage.n}`, ...checks]
  if (!checks.includes("fuzzer")) facts.push("no fuzzer")
  if (!checks.includes("simulator")) facts.push("no simulator")
  if (tests.length > 0) facts.push("tests")
  if (begun.length > 0) facts.push("begun")
  if (filesBelow("projects", files).some(({ author }) => author === "reference")) facts.push("reference")
  if (stages.slice(stage.n).some((later) => filesOf(later, files).length > 0)) facts.push("unused chapters")
  if (filesBelow(capstone.folder, files).length > 0) facts.push("capstone")

  const inProjects = filesBelow("projects", files)
  const values: Readonly<Record<string, string>> = {
    name,
    folders: formatFolders(inProjects, running),
    tests: formatList(tests.map((file) => formatLink(file, "projects"))),
    begun: formatList(begun.map((each) => `\`${each.name}\``)),
    myLines: countLines(files, "written"),
    providedLines: countLines(
      inProjects.filter(({ author }) => author !== "reference"),
      "other",
    ),
    referenceLines: countLines(
      inProjects.filter(({ author }) => author === "reference"),
      "other",
    ),
  }

  const template = sectionsFor(facts, readText(join(courseRoot, templateFolder, "README.md.in")))
  return template
    .replace(/\{\{(\d+ \w+): ([^}]+)\}\}/g, (_, key: string, noun: string) =>
      formatPart(noun, running.definitions.get(key)),
    )
    .replace(/\{\{(\w+)\}\}/g, (placeholder, key: string) => values[key] ?? placeholder)
}

/** In the template, `{{10 openJournal: journal}}` becomes "my journal" or "the course's journal", with a link. */
function formatPart(noun: string, file: LinkedFile | undefined): string {
  if (!file) return `the ${noun}`

  const whose = file.author === "student" ? "my" : "the course's"
  return `[${whose} ${noun}](${encodeURI(file.exportedPath)})`
}

const filesBelow = (path: string, files: readonly LinkedFile[]): readonly LinkedFile[] =>
  files.filter(({ exportedPath }) => exportedPath.startsWith(`${path}/`))

const filesOf = (stage: Stage, files: readonly LinkedFile[]): readonly LinkedFile[] =>
  filesBelow(folder("projects", stage), files)

/** The rows of the table that lists each folder's files by author. */
function formatFolders(files: readonly LinkedFile[], running: RunningCode): string {
  const rows = stages.map((stage) => ({
    path: folder("projects", stage),
    purpose: purposes[stage.n] ?? stage.title,
    inFolder: filesOf(stage, files),
  }))
  rows.push({
    path: capstone.folder,
    purpose: "a second Raft, of my own design",
    inFolder: filesBelow(capstone.folder, files),
  })

  const elsewhere = files.filter((file) => !rows.some(({ inFolder }) => inFolder.includes(file)))
  rows.push({ path: "projects", purpose: "my other files", inFolder: elsewhere })

  const lines = rows.flatMap(({ path, purpose, inFolder }) => {
    const by = (author: Author) => inFolder.filter((file) => file.author === author)
    const mine = by("student")
    const borrowed = by("reference").map(({ exportedPath }) => posix.relative(path, exportedPath))

    if (mine.length === 0 && borrowed.length === 0) return []

    const isRunning = ({ exportedPath }: LinkedFile): boolean => running.paths.has(exportedPath)
    const columns = [
      mine.filter(isRunning).map((file) => formatLink(file, path)),
      mine.filter((file) => !isRunning(file)).map((file) => formatLink(file, path)),
      borrowed,
    ]
    const cells = [`**${posix.basename(path)}**: ${purpose}`, ...columns.map((names) => names.toSorted().join(", "))]
    return `| ${cells.join(" | ")} |`
  })
  return lines.join("\n")
}

function formatLink({ exportedPath, author }: LinkedFile, folderPath: string): string {
  const link = `[${posix.relative(folderPath, exportedPath)}](${encodeURI(exportedPath)})`
  const wasProvided = author === "student" && skeletonOf(exportedPath) !== "" && !isWrittenByStudents(exportedPath)
  return wasProvided ? `changes to ${link}` : link
}

function countLines(files: readonly LinkedFile[], kind: "written" | "other"): string {
  const scripts = files.filter(({ path }) => isScript(path))
  return scripts.reduce((sum, file) => sum + linesOf(file)[kind], 0).toLocaleString("en")
}
