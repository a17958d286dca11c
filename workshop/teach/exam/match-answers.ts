/**
 * Matches each row or file of typed-in answers to a student and to an exam paper. Points must never go to the wrong
 * student, so an entry that is ambiguous is reported and not graded.
 */
import { formatList, oneLine } from "../../lib/text/style.ts"
import type { ExamAnswers } from "../../exam/questions.ts"
import { findPeople, foldCase, formatPerson } from "../people/person.ts"
import { neededFields, type AnswerEntry } from "./answer-files.ts"
import type { Exam, ExamPaper } from "./exam.ts"

/**
 * A student's answers, and the exam paper that they are for. That is the student's own, unless the papers were
 * handed out wrongly.
 */
export interface AnsweredPaper {
  readonly paper: ExamPaper
  readonly answers: ExamAnswers
  /** The fields for which the student's sheets have no place. That is not the same as an empty answer. */
  readonly missing: readonly string[]
}

/** An exam has no separate list of students. Each is represented by the paper that bears their name and id. */
type Student = ExamPaper

export interface MatchedAnswers {
  /** Each student's answers. A student who has none is not in the map. */
  readonly byStudent: ReadonlyMap<Student, AnsweredPaper>
  /** Answers that are not graded, and why. */
  readonly refused: readonly string[]
  /** Messages about decisions that the instructor should know of, such as that one entry replaced another. */
  readonly notes: readonly string[]
}

/**
 * Matches the entries to students. Several entries for one student are merged, so the points for the explanation can be
 * in a file of their own. If two entries have the same field, the later one counts.
 */
export function matchAnswersToStudents(entries: readonly AnswerEntry[], exam: Exam): MatchedAnswers {
  const byStudent = new Map<Student, AnsweredPaper>()
  const sheets = new Map<Student, readonly AnswerEntry[]>()
  const refused: string[] = []
  const notes: string[] = []

  const answered = new Set(entries.flatMap(({ answers }) => Object.keys(answers)))

  for (const entry of entries.filter(({ answers }) => Object.keys(answers).length > 0)) {
    const found = identify(entry, exam)
    if ("problem" in found) {
      refused.push(`${entry.location}: ${found.problem}`)
      continue
    }

    const { student, note } = found
    const before = byStudent.get(student)
    const ownPaper: ExamPaper = student
    const paper = found.paper ?? before?.paper ?? ownPaper
    if (before && before.paper !== paper) {
      refused.push(`${entry.location}: ${formatPerson(student)} already has answers for paper ${before.paper.code}`)
      continue
    }

    const replaced = replacedFields(before?.answers ?? {}, entry.answers)
    if (replaced.length > 0) {
      const fields = formatList(replaced.map((field) => `"${field}"`))
      notes.push(
        `${entry.location}: replaces what an earlier row or file has for ${formatPerson(student)} under ${fields}`,
      )
    }
    if (note !== undefined) notes.push(`${entry.location}: ${note}`)

    const own = [...(sheets.get(student) ?? []), entry]
    sheets.set(student, own)

    const missing = neededFields(paper.questions).filter((field) => isMissing(field, own, answered))
    byStudent.set(student, { paper, answers: { ...before?.answers, ...entry.answers }, missing })
  }

  return { byStudent, refused, notes }
}

/**
 * A column whose heading was changed is not read. An empty copy of it on another sheet does not make up for that.
 * @param answered  the fields that anybody has answered
 */
function isMissing(field: string, sheets: readonly AnswerEntry[], answered: ReadonlySet<string>): boolean {
  const lacksIt = ({ fields }: AnswerEntry): boolean => !fields.includes(field)
  return answered.has(field) ? sheets.every(lacksIt) : sheets.some(lacksIt)
}

const replacedFields = (earlier: ExamAnswers, later: ExamAnswers): readonly string[] =>
  Object.keys(later).filter((field) => field in earlier && earlier[field] !== later[field])

/**
 * The student that an entry belongs to, or the reason why that is unclear. `paper` is the exam paper whose code the
 * entry gives, if it gives one.
 */
type StudentMatch =
  | { readonly student: Student; readonly paper: ExamPaper | undefined; readonly note?: string }
  | { readonly problem: string }

function identify({ code, identifiers }: AnswerEntry, { papers }: Exam): StudentMatch {
  const paper = papers.find((each) => each.code === code)
  if (code !== "" && !paper) return { problem: `this exam has no paper "${oneLine(code)}"` }

  // Ignore a name, id or email that matches nobody: the exam may have been made without emails, for example.
  const matches = identifiers.map((text) => findStudents(papers, text)).filter((found) => found.length > 0)
  const fitsEveryMatch = (student: Student) => matches.every((found) => found.includes(student))
  const students = matches.length > 0 ? papers.filter(fitsEveryMatch) : []
  const [only, ...others] = students
  const quoted = formatList(identifiers.map((text) => `"${oneLine(text)}"`))

  if (paper && (identifiers.length === 0 || students.includes(paper))) return { student: paper, paper }
  if (paper && matches.length === 0) {
    const note = `nobody is called ${quoted}, so this counts for ${formatPerson(paper)}, whose paper it is`
    return { student: paper, paper, note }
  }

  if (only && others.length === 0) {
    if (!paper) return { student: only, paper: undefined }
    return { student: only, paper, note: `${formatPerson(only)} sat the paper of ${formatPerson(paper)}` }
  }

  if (identifiers.length === 0) return { problem: "no paper, name, id or email is given" }
  if (matches.length === 0) return { problem: `no student is called ${quoted}; give the paper's code` }

  const possibleStudents = [...new Set(matches.flat())].map(formatPerson)
  return { problem: `${quoted} could be ${formatList(possibleStudents)}; give only the id or the paper's code` }
}

function findStudents(papers: readonly ExamPaper[], text: string): readonly Student[] {
  const exact = findPeople(papers, text)
  if (exact.length > 0) return exact

  const wanted = simplify(text)
  return papers.filter(({ student: name, id }) => simplify(name) === wanted || (id !== null && simplify(id) === wanted))
}

/**
 * Normalizes a name or an id for comparison. It removes leading zeros, which a spreadsheet drops from an id, and
 * accents, which a typist may drop from a name.
 */
const simplify = (words: string): string =>
  foldCase(words)
    .normalize("NFD")
    .replace(/\p{M}|^0+/gu, "")
