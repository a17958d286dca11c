import { randomBytes } from "node:crypto"
import { existsSync, readdirSync, rmSync, statSync } from "node:fs"
import { basename, join, resolve } from "node:path"
import { formatAnswerTable, neededFields, readEntries, type Entry } from "../../classroom/exam/answer-files.ts"
import { readClassList } from "../../classroom/exam/class-list.ts"
import { examFile, makeExam, readExam, type Exam } from "../../classroom/exam/exam.ts"
import { readOwnQuestions } from "../../classroom/exam/own-questions.ts"
import { formatKey, formatPapers, pageCount } from "../../classroom/exam/printed.ts"
import {
  describeSlips,
  feedbackFolder,
  markSitting,
  resultFiles,
  totalOf,
  type Result,
} from "../../classroom/exam/results.ts"
import { toSittings } from "../../classroom/exam/sittings.ts"
import { answersFile, hasUnreadAnswers, recordSources, requireEarlierSources } from "../../classroom/exam/sources.ts"
import { addExamMarks, requireGradesFolder } from "../../classroom/grade/grades-csv.ts"
import { formatPerson, personOf } from "../../classroom/grade/person.ts"
import { questionsFile } from "../../classroom/grade/private-files.ts"
import { writeFiles } from "../../lib/files.ts"
import { root } from "../../lib/root.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { print, progressLine } from "../../lib/text/output.ts"
import { bold, count, cyan, dim, formatJson, formatList, mark as sign, oneLine } from "../../lib/text/style.ts"
import { parseTopics } from "../../exam/paper.ts"
import { pointsField, totalPoints } from "../../exam/questions.ts"
import { loadExamRafts } from "../../exam/rafts.ts"
import { namesOf, warn, warnAbout, warnAboutExamOnly } from "./grade-warnings.ts"

interface MakeOptions {
  readonly out: string
  readonly seed?: string
  readonly private?: string
  readonly title: string
  readonly topics: string
  readonly questions: number
}

/** `workshop exam make`: writes a paper for each student, a key, and a table for the answers. */
export async function make(list: string, options: MakeOptions): Promise<void> {
  const { out, title, questions, seed = randomBytes(12).toString("hex") } = options
  const people = readClassList(list)
  const topics = parseTopics(options.topics)
  const own = options.private === undefined ? {} : readOwnQuestions(options.private)
  if (existsSync(out) && (!statSync(out).isDirectory() || readdirSync(out).length > 0)) {
    throw new UsageError(`--out ${out}: expected a new folder. If its papers were printed, you need it to mark them`)
  }
  const rafts = await loadExamRafts()
  const line = progressLine()
  const exam = makeExam(people, { title, seed, topics, questions, own }, rafts, (done) => {
    line.show(() => `${done}/${people.length} papers`)
  })
  line.clear()
  const files = [
    [
      "papers.html",
      formatPapers(exam, rafts),
      `print it from a browser: ${pageCount(exam.papers[0])} pages for each student`,
    ],
    ["key.html", formatKey(exam), "the answers and the rubric"],
    [answersFile, formatAnswerTable(exam, false), "type the students' answers into it"],
    ["key.csv", formatAnswerTable(exam, true), "the same table, with the key's answers"],
    [examFile, formatJson(exam), "the seed and the questions: keep it, since marking needs it"],
  ] as const
  // The folder may be in a repository that students can read.
  writeFiles(out, [[".gitignore", "*\n"], ...files.map(([name, text]) => [name, text] as const)])
  const points = totalPoints(exam.papers[0].questions)
  print(
    `${sign.pass} ${count(people.length, "paper")} in ${bold(out)}, each with ${count(questions, "question")} and ${points} points`,
  )
  for (const [name, , what] of files) print(`  ${name.padEnd(12)} ${dim(what)}`)
  if (options.private === undefined && existsSync(join(root, "private", questionsFile))) {
    warn(`private/${questionsFile} was not used; to use it, add --private private`)
  }
  if (seed.length < 12) {
    warn("anybody who guesses this short seed can make the same papers. For a real exam, leave out --seed")
  }
  print(`\nAfter the exam, run: ${cyan(`npx workshop exam mark ${/\s/.test(out) ? `"${out}"` : out}`)}`)
}

/**
 * `workshop exam mark`: marks the answers, and adds the totals to `grades.csv`.
 * @returns whether every answer has its points
 */
export async function mark(
  folder: string,
  paths: readonly string[],
  { grades, replace = false }: { readonly grades: string; readonly replace?: boolean },
): Promise<boolean> {
  const exam = readExam(folder)
  requireGradesFolder("--grades", grades)
  const sources = paths.length > 0 ? paths : [join(folder, answersFile)]
  if (!replace) requireEarlierSources(folder, sources)
  if (hasUnreadAnswers(folder, sources, exam)) {
    warn(`${join(folder, answersFile)} has answers, but was not read: name it too`)
  }
  const entries = readEntries(sources, exam)
  const { byStudent, refused, notes } = toSittings(entries, exam)
  if (byStudent.size === 0) {
    throw new UsageError(
      [`${formatList(sources)}: found no answers to this exam, so nothing was changed`, ...refused.slice(0, 5)].join(
        "\n  ",
      ),
    )
  }
  const rafts = await loadExamRafts()
  const line = progressLine()
  const results = exam.papers.flatMap((student, i) => {
    line.show(() => `${i + 1}/${exam.papers.length} papers`)
    const sitting = byStudent.get(student)
    return sitting ? [markSitting(student, sitting, rafts)] : []
  })
  line.clear()
  const marks = exam.papers.map((each) => ({
    ...personOf(each),
    mark: totalOf(results.find(({ person }) => person === each)),
  }))
  const [{ code, questions }] = exam.papers
  const examOnly = addExamMarks(grades, {
    name: basename(resolve(folder)),
    id: code,
    worth: totalPoints(questions),
    marks,
  })
  rmSync(join(folder, feedbackFolder), { recursive: true, force: true })
  writeFiles(folder, resultFiles(exam, results, rafts))
  recordSources(folder, sources)

  const waiting = results.filter((result) => totalOf(result) === "not graded")
  printResults(results, join(folder, "review.html"))
  warnAbout(
    namesOf(waiting.map(({ person }) => person)),
    `no total until a person fills in ${describeMissing(waiting)}`,
  )
  warnAbout(
    namesOf(exam.papers.filter((each) => !byStudent.has(each) && !results.some(({ paper }) => paper === each))),
    "no answers, so no mark",
  )
  warnAbout(unusedFields(entries, exam), "no student has an answer to these; is a column missing?")
  warnAboutExamOnly(examOnly)

  for (const note of notes) warn(note)
  for (const problem of refused) print(`${sign.fail} not marked: ${problem}`)
  print(
    `\n${bold(join(folder, "marks.csv"))}, ${feedbackFolder}/ (a page for each student), and ${join(grades, "grades.csv")}`,
  )
  return waiting.length === 0 && refused.length === 0
}

function printResults(results: readonly Result[], review: string): void {
  const slips = results.flatMap((result) =>
    describeSlips(result).map((slip) => `${formatPerson(result.person)}, ${slip}`),
  )
  print(`${sign.pass} ${count(results.length, "paper")} marked`)
  if (slips.length === 0) return
  print(`\n${count(slips.length, "answer")} for a person to look at, in ${bold(review)}:`)
  for (const slip of slips.slice(0, 10)) print(`  ${oneLine(slip)}`)
  print(slips.length > 10 ? `  and ${slips.length - 10} more\n` : "")
}

function describeMissing(waiting: readonly Result[]): string {
  const numbers = waiting.flatMap(({ marked }) =>
    marked.filter(({ points }) => points === null).map(({ number }) => number),
  )
  return formatList([...new Set(numbers)].map((number) => `"${pointsField(number)}"`))
}

/** A column whose heading was not recognized would cost everybody its points. */
function unusedFields(entries: readonly Entry[], { papers }: Exam): readonly string[] {
  const isUsed = (field: string): boolean => entries.some(({ answers }) => field in answers)
  return neededFields(papers[0].questions).filter((field) => !field.endsWith("points") && !isUsed(field))
}
