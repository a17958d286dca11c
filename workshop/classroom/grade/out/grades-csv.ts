/**
 * Writes `grades.csv`, which has a row for each student, with their scores for projects and for exams. Projects and
 * exams may be graded in either order, so each exam's scores are also kept in `exams/NAME.json`. Throughout, `out` is
 * the output folder of `grade`.
 */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { filesIn, writeAtomically } from "../../../lib/files.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { formatJson, formatSome } from "../../../lib/text/style.ts"
import { formatCsv, type CsvRow } from "../../csv.ts"
import { compareWithClassList, savedClassList } from "../absent.ts"
import { replaceGradesFile } from "../edited-grades.ts"
import { totalOf } from "./feedback.ts"
import { person, personOf, type Person } from "../../people/person.ts"
import { matchLists } from "../student-folders.ts"
import {
  classRecords,
  isGraded,
  studentFolderNamesIn,
  projectsIn,
  refuseOutdatedRecords,
  type StudentRecord,
} from "../run/test-records.ts"

const examMarks = z.object({
  name: z.string(),
  /** Tells two exams of the same name apart. */
  id: z.string(),
  worth: z.number(),
  /** Each student's score. It is an empty string if the student handed in no answers. */
  marks: z.array(person.extend({ mark: z.union([z.number(), z.enum(["", "not graded"])]) })).readonly(),
})

export type ExamMarks = z.infer<typeof examMarks>

const examsFolder = "exams"

const readJson = (...path: readonly string[]): unknown => JSON.parse(readFileSync(join(...path), "utf8"))

const examsIn = (out: string): readonly ExamMarks[] =>
  filesIn(examsFolder, out)
    .filter((path) => path.endsWith(".json"))
    .map((path) => examMarks.parse(readJson(out, path)))

/** @throws UsageError if the folder is in use for something else, or has records that this release cannot read */
export function requireGradesFolder(option: string, out: string): void {
  if (!existsSync(out)) return
  if (!statSync(out).isDirectory()) throw new UsageError(`${option} ${out}: not a folder`)
  refuseOutdatedRecords(out)

  const names = readdirSync(out)
  if (names.length > 0 && studentFolderNamesIn(out).length === 0 && !names.includes(examsFolder)) {
    throw new UsageError(
      `the folder ${out} contains ${formatSome(names)}, but no earlier grades. Name a new folder, or the one with the grades, with ${option}`,
    )
  }
}

/**
 * Adds an exam's scores, or replaces its earlier ones.
 * @returns the students who sat it, but match nobody with scores for projects
 */
export function addExamMarks(out: string, exam: ExamMarks): readonly Person[] {
  const file = join(out, examsFolder, `${exam.name}.json`)
  if (existsSync(file) && examMarks.parse(readJson(file)).id !== exam.id) {
    throw new UsageError(
      `${out} has the scores of another exam named "${exam.name}". Rename this exam's folder, or delete ${file}`,
    )
  }

  writeAtomically(file, formatJson(exam))

  const examOnly = writeGradesCsv(out, classRecords(out))
  return examOnly.filter((person) => exam.marks.some(({ student }) => student === person.student))
}

/** One exam's column in `grades.csv`. `byPerson` maps the person in each row to their score. */
interface ExamColumn {
  readonly byPerson: ReadonlyMap<Person, ExamMarks["marks"][number]>
  readonly worth: number
}

/**
 * Writes `grades.csv` from the students' records, the saved class list and the saved exams.
 * @returns the students who sat an exam, but match nobody with scores for projects
 */
export function writeGradesCsv(out: string, students: readonly StudentRecord[]): readonly Person[] {
  const graded = projectsIn(students)
  const exams = examsIn(out)
  const { entries, absent } = compareWithClassList(students, savedClassList(out))
  const inClass = [...students, ...absent]
  const { people, columns } = matchExams(students, absent, exams)

  const projectHead = ["commit", "submitted", ...graded.map((n) => `project ${n}`), "total", "of"]
  const head = ["student", "id", "email", ...projectHead, ...exams.flatMap(({ name }) => [name, `${name} of`])]

  const [anyone] = students
  const nothingHandedIn = ["", "", ...graded.map(() => ""), 0, anyone ? totalOf(anyone).worth : 0]

  const rows = people.map((person, i) => {
    const record = students[i]
    const withoutRecord = absent.includes(person) ? nothingHandedIn : projectHead.map(() => "")
    const projects = record ? projectCells(record, graded) : withoutRecord

    const inExams = columns.map(({ byPerson }) => byPerson.get(person))
    const examCells = columns.flatMap(({ byPerson, worth }) => [byPerson.get(person)?.mark ?? "", worth])
    return [...identityCells(person, [entries.get(person), ...inExams]), ...projects, ...examCells]
  })
  replaceGradesFile(out, formatCsv([head, ...rows]))

  if (students.length === 0) return []
  const hasSat = (person: Person): boolean => columns.some(({ byPerson }) => (byPerson.get(person)?.mark ?? "") !== "")
  return people.slice(inClass.length).filter(hasSat).map(personOf)
}

/**
 * Decides which row of `grades.csv` each exam score goes in.
 * @returns a column for each exam, and the person in each row: first `students`, then `absent`, and then those who
 *   appear only in an exam
 */
function matchExams(students: readonly Person[], absent: readonly Person[], exams: readonly ExamMarks[]) {
  const people = [...students, ...absent]
  const columns: ExamColumn[] = []

  for (const { marks, worth } of exams) {
    // Match the scores in two rounds: first to the students who have submissions, and then to the remaining rows, which
    // come from the class list or from earlier exams. The rounds are separate because the two groups may have different
    // kinds of id, such as branch names and student numbers.
    const ofStudents = matchLists(students, marks)
    const remaining = marks.filter((mark) => ![...ofStudents.values()].includes(mark))
    const byPerson = new Map([...ofStudents, ...matchLists(people.slice(students.length), remaining)])

    const matched = new Set(byPerson.values())
    for (const newcomer of marks.filter((mark) => !matched.has(mark))) {
      people.push(newcomer)
      byPerson.set(newcomer, newcomer)
    }
    columns.push({ byPerson, worth })
  }

  return { people, columns }
}

/**
 * Returns a row's cells for the name, id and email. A folder of submissions may give only names, so a missing id or
 * email is taken from the person's entries in the class list or the exams.
 */
function identityCells(person: Person, inLists: readonly (Person | undefined)[]): CsvRow {
  let { id, email } = person
  for (const entry of inLists) {
    id ??= entry?.id ?? null
    email ??= entry?.email ?? null
  }

  return [person.student, id ?? "", email ?? ""]
}

function projectCells(student: StudentRecord, graded: readonly number[]): CsvRow {
  const { mark, worth } = totalOf(student)
  const marks = graded.map((n) => {
    const result = student.stages.find(({ stage }) => stage === n)
    if (result === undefined) return ""
    return isGraded(result) ? result.mark : "not graded"
  })

  const when = student.submitted === null ? "" : new Date(student.submitted).toISOString()
  return [student.commit ?? "", when, ...marks, mark ?? "not graded", worth]
}
