/** The commands `workshop exam make` and `workshop exam mark`. `teach/exam/` does their work. */
import { randomBytes } from "node:crypto"
import { existsSync, readdirSync, rmSync, statSync } from "node:fs"
import { join } from "node:path"
import { formatAnswerTable, readEntries } from "../exam/answer-files.ts"
import { readClassList } from "../people/class-list.ts"
import { examFile, makeExam, readExam, type Exam } from "../exam/exam.ts"
import { readOwnQuestions } from "../exam/own-questions.ts"
import { formatKey, formatPapers, pageCount } from "../exam/printed.tsx"
import {
  describeReviewNotes,
  feedbackFolder,
  gradeAnsweredPaper,
  resultFiles,
  examTotalOf,
  type ExamResult,
} from "../exam/results.tsx"
import { addMarking } from "../exam/marking.ts"
import { matchAnswersToStudents, type MatchedAnswers } from "../exam/match-answers.ts"
import { answersFile, hasUnreadAnswers, recordSources, requireEarlierSources } from "../exam/sources.ts"
import { FactStore } from "../grade/facts/fact-store.ts"
import { aboutUnclaimed } from "../grade/out/author-questions.ts"
import { noticesAboutPlatforms, questionsAboutPlatforms } from "../grade/out/platforms/platform-files.ts"
import { outFolderOf, publish } from "../grade/publish.ts"
import { isCourse, openCourse } from "../grade/settings/course-folder.ts"
import { courseFiles } from "../grade/settings/layout.ts"
import { formatPerson, personOf } from "../people/person.ts"
import { writeFiles } from "../../lib/files.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { print, progressLine } from "../../lib/text/output.ts"
import { quoteForShell } from "../../lib/text/shell.ts"
import { bold, count, cyan, dim, formatJson, formatList, formatSome, icon, oneLine } from "../../lib/text/style.ts"
import { parseTopics } from "../../exam/exam-paper.ts"
import { pointsField, totalPoints } from "../../exam/questions.ts"
import { loadExamRafts, type ExamRafts } from "../../exam/rafts.ts"
import { createCourseIfMissing, createRosterIfMissing } from "./grade/new-course.ts"
import { printChanges, printQuestion, warn } from "./grade/summary.ts"

/** A seed with fewer characters gets a warning, since students could guess it and generate the papers. */
const minSeedLength = 12
const maxListedRefusals = 5
const maxListedReviewNotes = 10

interface MakeOptions {
  readonly out: string
  readonly seed?: string
  readonly course: string
  readonly title: string
  readonly topics: string
  readonly questions: number
}

/** `workshop exam make`: writes an exam paper for each student, a key, and a table for the answers. */
export async function make(list: string, options: MakeOptions): Promise<void> {
  const { out, title, questions, seed = randomBytes(12).toString("hex") } = options
  const people = readClassList(list).rows.map(({ person }) => person)
  const topics = parseTopics(options.topics)
  const own = readOwnQuestions(options.course)
  if (existsSync(out) && (!statSync(out).isDirectory() || readdirSync(out).length > 0)) {
    throw new UsageError(`--out ${out}: expected a new folder. If its papers were printed, you need it to grade them`)
  }

  const rafts = await loadExamRafts()
  const line = progressLine()
  const exam = makeExam(people, { title, seed, topics, questions, own: own ?? {} }, rafts, (done) => {
    line.show(() => `${done}/${people.length} papers`)
  })
  line.clear()

  const pages = pageCount(exam.papers[0])
  const files = [
    {
      name: "papers.html",
      text: formatPapers(exam, rafts),
      purpose: `print it from a browser: ${pages} pages for each student`,
    },
    { name: "key.html", text: formatKey(exam), purpose: "the answers and the rubric" },
    { name: answersFile, text: formatAnswerTable(exam, false), purpose: "type the students' answers into it" },
    { name: "key.csv", text: formatAnswerTable(exam, true), purpose: "the same table, with the key's answers" },
    { name: examFile, text: formatJson(exam), purpose: "the seed and the questions: keep it, since grading needs it" },
  ]
  writeFiles(out, [[".gitignore", "*\n"]]) // the folder may be in a repository that students can read
  for (const { name, text } of files) writeFiles(out, [[name, text]])

  const points = totalPoints(exam.papers[0].questions)
  print(
    `${icon.pass} ${count(people.length, "paper")} in ${bold(out)}, each with ${count(questions, "question")} and ${points} points`,
  )
  for (const { name, purpose } of files) print(`  ${name.padEnd(12)} ${dim(purpose)}`)

  if (own) print(`  with your questions from ${join(options.course, courseFiles.questions)}`)
  if (seed.length < minSeedLength) {
    warn("anybody who guesses this short seed can make the same papers. For a real exam, leave out --seed")
  }

  print("\nAfter the exam, run: " + cyan(`npx workshop exam mark ${quoteForShell(out)}`))
}

/**
 * `workshop exam mark`: grades the answers, and adds the totals to the course folder.
 * @returns whether every answer has its points
 */
export async function mark(
  folder: string,
  paths: readonly string[],
  { course, replace = false }: { readonly course: string; readonly replace?: boolean },
): Promise<boolean> {
  const exam = readExam(folder)
  if (isCourse(course)) openCourse(course) // a wrong setting is reported before any work is done

  const sources = paths.length > 0 ? paths : [join(folder, answersFile)]
  if (!replace) requireEarlierSources(folder, sources)
  if (hasUnreadAnswers(folder, sources, exam)) {
    warn(`${join(folder, answersFile)} has answers, but was not read: name it too`)
  }

  const entries = readEntries(sources, exam)
  const { byStudent, refused, notes } = matchAnswersToStudents(entries, exam)
  if (byStudent.size === 0) {
    const problem = `${formatList(sources)}: found no answers to this exam, so nothing was changed`
    throw new UsageError([problem, ...refused.slice(0, maxListedRefusals)].join("\n  "))
  }

  const rafts = await loadExamRafts()
  const results = gradePapers(exam, byStudent, rafts)

  createCourseIfMissing(course)
  createRosterIfMissing(course, exam.papers.map(personOf), folder)
  addMarking(course, folder, exam, results)

  rmSync(join(folder, feedbackFolder), { recursive: true, force: true })
  writeFiles(folder, resultFiles(exam, results, rafts))
  recordSources(folder, sources)
  const { gradebook, changes, assumptions } = publish(course, new FactStore(course), { problems: [], isLive: false })

  const waiting = results.filter((result) => examTotalOf(result) === "not graded")
  const absent = exam.papers.filter(
    (student) => !byStudent.has(student) && !results.some(({ paper }) => paper === student),
  )

  printResults(results, join(folder, "review.html"))
  warnAbout(
    waiting.map(({ person }) => formatPerson(person)),
    `no total until a person fills in ${describeMissing(waiting)}`,
  )
  warnAbout(absent.map(formatPerson), "no answers in these files")

  for (const note of notes) warn(note)
  for (const problem of refused) print(`${icon.fail} not graded: ${problem}`)

  printChanges(course, changes)
  const aboutPlatforms = questionsAboutPlatforms(gradebook)
  const notices = noticesAboutPlatforms(gradebook).filter(({ cases }) => cases.length > 0)
  for (const question of [...assumptions, ...notices, ...aboutUnclaimed(gradebook), ...aboutPlatforms]) {
    printQuestion(question)
  }

  print(
    `\n${bold(join(folder, "scores.csv"))}, ${feedbackFolder}/ (a page for each student), and ${join(outFolderOf(course), "grades.csv")}`,
  )
  return waiting.length === 0 && refused.length === 0 && aboutPlatforms.length === 0
}

function gradePapers(
  { papers }: Exam,
  byStudent: MatchedAnswers["byStudent"],
  rafts: ExamRafts,
): readonly ExamResult[] {
  const line = progressLine()
  const results: ExamResult[] = []

  for (const [i, student] of papers.entries()) {
    line.show(() => `${i + 1}/${papers.length} papers`)
    const answeredPaper = byStudent.get(student)
    if (answeredPaper) results.push(gradeAnsweredPaper(student, answeredPaper, rafts))
  }

  line.clear()
  return results
}

function warnAbout(names: readonly string[], message: string): void {
  if (names.length > 0) print(`${icon.todo} ${message}: ${formatSome(names)}`)
}

function printResults(results: readonly ExamResult[], review: string): void {
  const reviewNotes = results.flatMap((result) =>
    describeReviewNotes(result).map((reviewNote) => `${formatPerson(result.person)}, ${reviewNote}`),
  )
  print(`${icon.pass} ${count(results.length, "paper")} graded`)
  if (reviewNotes.length === 0) return

  print(`\n${count(reviewNotes.length, "answer")} for a person to look at, in ${bold(review)}:`)
  for (const reviewNote of reviewNotes.slice(0, maxListedReviewNotes)) print(`  ${oneLine(reviewNote)}`)
  print(reviewNotes.length > maxListedReviewNotes ? `  and ${reviewNotes.length - maxListedReviewNotes} more\n` : "")
}

function describeMissing(waiting: readonly ExamResult[]): string {
  const ungraded = waiting.flatMap(({ graded }) => graded.filter(({ points }) => points === null))
  const fields = ungraded.flatMap(({ lacking, number }) => lacking ?? pointsField(number))
  return formatList([...new Set(fields)].map((field) => `"${field}"`))
}
