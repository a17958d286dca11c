/** What `workshop grade` prints. It names everybody who needs a decision, and leaves the rest to the report. */
import { existsSync, readdirSync } from "node:fs"
import { join } from "node:path"
import { formatAuthors, type Source } from "../../grade/collect/source.ts"
import { hasCodeToRun, type Collection } from "../../grade/facts/facts.ts"
import { changesFile, type ScoreChange } from "../../grade/out/changes.ts"
import { isForPlatform } from "../../grade/out/platforms/platform-files.ts"
import { notices, openQuestions } from "../../grade/out/open-questions.ts"
import type { OpenQuestion } from "../../grade/out/question.ts"
import { formatProjectHeading, formatScore, states } from "../../grade/out/sentences.ts"
import { summarize } from "../../grade/out/statistics.ts"
import { outFolderOf } from "../../grade/publish.ts"
import type { RunProblem } from "../../grade/run/run-missing.ts"
import type { Gradebook } from "../../grade/score/gradebook.ts"
import type { Settings } from "../../grade/settings/settings.ts"
import { formatProjects, stagesOf } from "../../../course/stages.ts"
import { formatList } from "../../../lib/text/list.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, count, dim, formatSome, oneLine, wrap, yellow } from "../../../lib/text/style.ts"

/** How many changed scores are printed. `changes.csv` has them all. */
const maxChanges = 20

export const warn = (text: string): void => print(yellow(`! ${wrap(text, 2)}`))

function printList(lines: readonly string[]): void {
  for (const line of lines) print(`  ${oneLine(line)}`)
}

export interface AddedCollection {
  readonly collection: Collection
  /** How many of its submissions are new. */
  readonly added: number
}

const describeUnreadable = (entries: Collection["entries"]): string =>
  `${count(entries.length, "upload")} that could not be read in full, from ${oneLine(formatSome(entries.map(formatAuthors)))}`

/** Says what was collected, and warns about what is odd in the work itself. */
export function printCollected(settings: Settings, source: Source, all: readonly AddedCollection[]): void {
  for (const { collection, added } of all) {
    const { id, project, entries } = collection
    const unreadable = entries.filter((entry) => entry.unreadable !== undefined)
    const found = entries.filter(hasCodeToRun).length
    const more = unreadable.length > 0 ? `, and ${describeUnreadable(unreadable)}` : ""
    print(
      `Collected project ${project}: ${count(found, "submission")}, ${added} new${more}. ${dim(`This is collection ${id}.`)}`,
    )

    if (collection.isDeclaredOnTime) print("You have said that this work was handed in by its deadline.")

    const isVoid = settings.void.some((each) => each.collection === id)
    if (isVoid) warn("course.yaml says that this collection is void. To make it count, delete that line")
  }

  printSourceWarnings(source)

  const isOpen = (project: number): boolean => settings.projects[project]?.closes === undefined
  const copyable = all
    .map(({ collection }) => collection.project)
    .filter((n) => source.released?.includes(n) && isOpen(n))
  if (copyable.length > 0) {
    warn(
      `the class already has the reference solution to ${formatProjects(stagesOf(copyable))}, so a copy of it counts until you set "closes"`,
    )
  }
}

export function printSourceWarnings({ skipped, warnings }: Source): void {
  if (skipped.length > 0) warn(`skipped because they contain no submission: ${formatSome(skipped)}`)
  for (const warning of warnings) warn(warning)
}

/** What one run of `grade` has done. */
interface RunSummary {
  readonly changes: readonly ScoreChange[]
  readonly problems: readonly RunProblem[]
}

/**
 * Prints a line for each project, the scores that have changed, and what is still open.
 * @returns whether nothing is open
 */
export function printSummary(folder: string, gradebook: Gradebook, { changes, problems }: RunSummary): boolean {
  if (gradebook.projects.length > 0) print(`\n${formatTable(gradebook)}`)
  else print("No project has been collected yet. To collect one, run: npx workshop grade SOURCE PROJECT")

  printChanges(folder, changes)

  for (const notice of notices(gradebook)) printQuestion(notice)

  const questions = openQuestions(gradebook, problems)
  for (const question of questions) printQuestion(question)

  const out = outFolderOf(folder)
  const tables = existsSync(out) ? readdirSync(out).filter(isForPlatform) : []
  print(`\nThe report is ${bold(join(out, "report.html"))}`)
  print(`Beside it are ${formatList(["grades.csv", ...tables, "each student's feedback and code in students/"])}`)

  const comments = gradebook.rows.reduce((sum, row) => sum + row.comments.size, 0)
  if (comments > 0) print(`The feedback has ${count(comments, "comment")} of yours.`)

  if (tables.some((name) => name.startsWith("canvas-project-"))) {
    print("canvas.csv leaves out whoever lacks one of the scores, so import the files for single projects too.")
  }

  return questions.length === 0
}

/** While it watches, `grade` shows progress. Scores and questions are for a run without `--watch`. */
export function printWatching(folder: string): void {
  const out = outFolderOf(folder)
  print(`Updated ${bold(join(out, "wall.html"))} and ${bold(join(out, "report.html"))}. Watching, until Ctrl-C.`)
}

export function printChanges(folder: string, changes: readonly ScoreChange[]): void {
  if (changes.length === 0) return

  print(`\n${count(changes.length, "score")} changed:`)
  const lines = changes.map(({ student, column, before, after, note }) => {
    const change = `${student}, ${column}: ${before} → ${after}`
    return note === "" ? change : `${change} (${note})`
  })
  printList(lines.slice(0, maxChanges))

  const more = lines.length - maxChanges
  if (more > 0) print(dim(`  and ${more} more, in ${join(outFolderOf(folder), changesFile)}`))
}

export function printQuestion({ text, cases }: OpenQuestion): void {
  print("")
  warn(text)
  printList(cases)
}

/** Formats how many students are in each state. A column that would have only zeros is left out. */
function formatTable(gradebook: Gradebook): string {
  const summaries = gradebook.projects.map((project) => summarize(gradebook, project))

  const counts = [
    ...states.map((state) => ({ heading: state, numbers: summaries.map(({ studentsIn }) => studentsIn(state)) })),
    { heading: "(late)", numbers: summaries.map(({ late }) => late) },
  ].filter(({ numbers }) => numbers.some((n) => n > 0))

  const names = ["project", ...summaries.map(({ project }) => formatProjectHeading(project.stage))]
  const columns = [
    ...counts.map(({ heading, numbers }) => [heading, ...numbers.map(String)]),
    ["mean", ...summaries.map(({ mean, project }) => (mean === undefined ? "–" : formatScore(mean, project.points)))],
  ]

  const widthOf = (cells: readonly string[]): number => Math.max(...cells.map((cell) => cell.length))
  const lines = names.map((name, row) => {
    const cells = columns.map((column) => (column[row] ?? "").padStart(widthOf(column)))
    return [name.padEnd(widthOf(names)), ...cells].join("  ")
  })

  const [heading = "", ...rows] = lines
  return [dim(heading), ...rows].join("\n")
}
