/**
 * Reads the students' exam answers, which somebody has typed in. They come as a table with a row for each student, or
 * as a text file for each student. A "field" is the label of one answer, such as `2a`, or of a question's points, such
 * as `4 points`.
 */
import { existsSync, readdirSync, statSync } from "node:fs"
import { extname, join, parse } from "node:path"
import { UsageError } from "../../lib/usage-error.ts"
import { formatList, oneLine } from "../../lib/text/style.ts"
import { rightAnswers } from "../../exam/grading.ts"
import { answerFieldsOf, pointsField, type ExamAnswers, type ExamQuestion } from "../../exam/questions.ts"
import { formatSpreadsheet, parseTable, type Cells } from "../csv.ts"
import { isLabelRow, isNameKind, kindOf, nameReaderFor, requireIntactIdentity } from "../people/columns.ts"
import { formatPerson } from "../people/person.ts"
import { readText } from "../text-files.ts"
import type { Exam, ExamPaper } from "./exam.ts"

/** The contents of one row of a table, or of one text file. */
export interface AnswerEntry {
  /** The file and the row, for messages. */
  readonly location: string
  /** The exam paper's code, or an empty string. */
  readonly code: string
  /** The names, ids and email addresses that say which student the answers are from. */
  readonly identifiers: readonly string[]
  /** The fields that have a column or a line, even an empty one. */
  readonly fields: readonly string[]
  /** The answers that are not empty. */
  readonly answers: ExamAnswers
}

/**
 * The fields that must be typed in before an exam can be graded: the students' answers, and the points that the
 * instructor gives for the explanation.
 */
export const neededFields = (questions: readonly ExamQuestion[]): readonly string[] =>
  questions.flatMap((question, i) =>
    question.kind === "explain" ? [pointsField(i + 1)] : answerFieldsOf(question, i + 1),
  )

/** Formats the CSV table into which the answers are typed. With `isKey`, it is filled in with the correct answers. */
export function formatAnswerTable({ papers }: Exam, isKey: boolean): string {
  const { questions } = papers[0]
  const pointsFields = questions.map((_, i) => pointsField(i + 1))
  const fields = [...new Set([...neededFields(questions), ...pointsFields])]

  const rowOf = (paper: ExamPaper): readonly string[] => {
    const answers = isKey ? paper.questions.flatMap(rightAnswers) : []
    return [paper.code, formatPerson(paper), ...fields.map((_, i) => answers[i] ?? "")]
  }

  const heading = ["paper", "student", ...fields]
  return formatSpreadsheet([heading, ...papers.map(rowOf)])
}

/**
 * @param paths  CSV files, text files, and folders of them.
 * @throws UsageError for a file that cannot be understood
 */
export function readEntries(paths: readonly string[], exam: Exam): readonly AnswerEntry[] {
  return paths.flatMap(filesAt).flatMap((file) => {
    const text = readText(file)
    const isTable = /^\.[ct]sv$/i.test(extname(file))
    return isTable ? entriesInTable(file, text, exam) : [entryInText(file, text, exam)]
  })
}

const hiddenOrSystemFile = /^\.|~$|^(Thumbs\.db|desktop\.ini)$/

function filesAt(path: string): readonly string[] {
  if (!existsSync(path) || !statSync(path).isDirectory()) return [path]

  const names = readdirSync(path).filter((name) => !hiddenOrSystemFile.test(name))
  const other = names.find((name) => !/\.(txt|md|[ct]sv)$/i.test(name))
  if (other === undefined && names.length > 0) return names.toSorted().map((name) => join(path, name))
  throw new UsageError(`${path}: expected only .txt and .csv files with answers, but found ${oneLine(other ?? "none")}`)
}

/**
 * What a column or a line contains: the exam paper's code, a student's name, id or email (`who`), a field, or something
 * to ignore.
 */
type Label = { readonly kind: "code" | "who" | "other" } | { readonly kind: "field"; readonly field: string }

interface Cell {
  readonly label: Label
  text: string
}

const codeLabel = /^(paper|code|paper[ _]code)$/i

/** A login is not among these, since an exam does not know the students' logins. */
const isAboutStudent = (label: string): boolean => ![undefined, "login"].includes(kindOf(label))

/** Captures a question's number, the letter of its part, and the rest. */
const questionLabel = /^(?:question|q)?\s*(\d+) ?([a-z])?\b(.*)$/is

/** Captures the label and the text of a line such as `2a: n1 n3`, `Q5 points: 4` or `Name: Ada`. */
const labelledLine = /^\s*((?:question|q)?\s*\d+ ?[a-z]?\)?(?: points)?|[a-z ]+):(.*)$/i

/**
 * Reads a heading such as `2a`, `Question 2a: who can win?`, `5 points` or `Email`.
 * @throws UsageError if the exam has no such field
 */
function parseLabel(text: string, location: string, { papers: [{ questions }] }: Exam): Label {
  if (codeLabel.test(text)) return { kind: "code" }
  if (isAboutStudent(text)) return { kind: "who" }

  const [, number, part = "", rest = ""] = questionLabel.exec(text) ?? []
  if (number === undefined) return { kind: "other" }

  const isForPoints = part === "" && /^\W*points\W*$/i.test(rest)
  const field = isForPoints ? pointsField(Number(number)) : number + part.toLowerCase()
  const knownFields = questions.flatMap((question, i) => [...answerFieldsOf(question, i + 1), pointsField(i + 1)])
  if (knownFields.includes(field)) return { kind: "field", field }

  throw new UsageError(
    `${location}: this exam has no answer "${oneLine(text)}"; expected ${formatList(neededFields(questions))}`,
  )
}

function toEntry(location: string, cells: readonly Cell[]): AnswerEntry {
  let code = ""
  const identifiers: string[] = []
  const answers: Record<string, string> = {}

  for (const { label, text } of cells) {
    const value = text.trim()
    if (value === "") continue

    if (label.kind === "code") {
      code ||= value.toUpperCase()
    } else if (label.kind === "who") {
      identifiers.push(value)
    } else if (label.kind === "field") {
      if (label.field in answers) {
        throw new UsageError(`${location}: there are two answers for ${label.field}; keep one`)
      }
      answers[label.field] = value
    }
  }

  const fields = cells.flatMap(({ label }) => (label.kind === "field" ? label.field : []))
  return { location, code, identifiers, fields, answers }
}

function entriesInTable(file: string, text: string, exam: Exam): readonly AnswerEntry[] {
  // The questions' headings would not do for finding the row, since answers and points can look the same.
  const countKnown = (cells: Cells) => cells.filter((cell) => codeLabel.test(cell) || isAboutStudent(cell)).length
  const table = parseTable(file, text, countKnown)
  const { heading, rows } = table

  const labels = heading.map((title) => parseLabel(title, file, exam))
  if (!labels.some(({ kind }) => kind === "field")) {
    const fields = formatList(neededFields(exam.papers[0].questions))
    throw new UsageError(`${file}: expected a line with "paper", "student", "id" or "email", and with ${fields}`)
  }

  const nameIn = nameReaderFor(table)
  const isPartOfName = (column: number): boolean => isNameKind(kindOf(heading[column] ?? ""))

  return rows
    .filter(({ cells }) => !isLabelRow(cells))
    .map((row) => {
      requireIntactIdentity(file, heading, row)

      const name: Cell = { label: { kind: "who" }, text: nameIn(row.cells) ?? "" }
      const cells = labels.map((label, column) => ({ label, text: row.cells[column] ?? "" }))
      return toEntry(`${file}, row ${row.number}`, [name, ...cells.filter((_, column) => !isPartOfName(column))])
    })
}

/**
 * Reads one student's text file. Each answer begins with its label and a colon, and may go on for several lines. The
 * file is named after the student or after the exam paper's code.
 */
function entryInText(file: string, text: string, exam: Exam): AnswerEntry {
  const cells: Cell[] = []

  for (const line of text.split("\n")) {
    const [, start, rest = ""] = labelledLine.exec(line) ?? []
    const label = start === undefined ? undefined : parseLabel(start.trim(), file, exam)
    const last = cells.at(-1)

    if (label && label.kind !== "other") {
      cells.push({ label, text: rest })
    } else if (last?.label.kind === "field") {
      last.text += `\n${line}`
    } else if (line.trim() !== "") {
      throw new UsageError(`${file}: "${oneLine(line)}" belongs to no question; expected a line such as "2a: n1 n3"`)
    }
  }

  const { name } = parse(file)
  const isCode = exam.papers.some(({ code }) => code === name.toUpperCase())
  cells.push({ label: { kind: isCode ? "code" : "who" }, text: name })
  return toEntry(file, cells)
}
