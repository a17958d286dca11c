/** `grades.csv` has a row for each student, with the marks for projects and for exams. Either may be marked first. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { filesIn, writeAtomically } from "../../lib/files.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { formatJson, formatSome } from "../../lib/text/style.ts"
import { formatCsv, type CsvRow } from "../csv.ts"
import { totalOf } from "./feedback.ts"
import { person, personOf, type Person } from "./person.ts"
import { matchRecords } from "./places.ts"
import { classRecords, isGraded, placesIn, projectsIn, refuseOutdatedRecords, type StudentRecord } from "./record.ts"

const examMarks = z.object({
  name: z.string(),
  /** Tells two exams of the same name apart. */
  id: z.string(),
  worth: z.number(),
  /** A mark is empty if the student has no answers. */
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
  if (names.length > 0 && placesIn(out).length === 0 && !names.includes(examsFolder)) {
    throw new UsageError(
      `the folder ${out} contains ${formatSome(names)}, but no earlier marks. Empty it, or name another folder with ${option}`,
    )
  }
}

/**
 * Adds an exam's marks, or replaces its earlier ones.
 * @returns the students who sat it, but match nobody with marks for projects
 */
export function addExamMarks(out: string, exam: ExamMarks): readonly Person[] {
  const file = join(out, examsFolder, `${exam.name}.json`)
  if (existsSync(file) && examMarks.parse(readJson(file)).id !== exam.id) {
    throw new UsageError(
      `${out} has the marks of another exam named "${exam.name}". Rename this exam's folder, or delete ${file}`,
    )
  }

  writeAtomically(file, formatJson(exam))

  const examOnly = writeGradesCsv(out, classRecords(out))
  return examOnly.filter((person) => exam.marks.some(({ student }) => student === person.student))
}

/** An exam's marks, by the person whose row they are in. */
interface ExamColumn {
  readonly byPerson: ReadonlyMap<Person, ExamMarks["marks"][number]>
  readonly worth: number
}

/** @returns the students who sat an exam, but match nobody with marks for projects */
export function writeGradesCsv(out: string, students: readonly StudentRecord[]): readonly Person[] {
  const graded = projectsIn(students)
  const exams = examsIn(out)
  const { people, columns } = matchExams(students, exams)

  const projectHead = ["commit", "submitted", ...graded.map((n) => `project ${n}`), "total", "of"]
  const head = ["student", "id", "email", ...projectHead, ...exams.flatMap(({ name }) => [name, `${name} of`])]

  const rows = people.map((person, i) => {
    const record = students[i]
    const projects = record ? projectCells(record, graded) : projectHead.map(() => "")
    const examCells = columns.flatMap(({ byPerson, worth }) => [byPerson.get(person)?.mark ?? "", worth])
    return [...identityCells(person, columns), ...projects, ...examCells]
  })
  writeAtomically(join(out, "grades.csv"), formatCsv([head, ...rows]))

  if (students.length === 0) return []
  const hasSat = (person: Person): boolean => columns.some(({ byPerson }) => (byPerson.get(person)?.mark ?? "") !== "")
  return people.slice(students.length).filter(hasSat).map(personOf)
}

/** Finds the row for each exam mark. `people` has the students, followed by those who appear only in an exam. */
function matchExams(students: readonly Person[], exams: readonly ExamMarks[]) {
  const people = [...students]
  const columns: ExamColumn[] = []

  for (const { marks, worth } of exams) {
    const byPerson = marksOf(people, marks)
    const matched = new Set(byPerson.values())
    for (const newcomer of marks.filter((mark) => !matched.has(mark))) {
      people.push(newcomer)
      byPerson.set(newcomer, newcomer)
    }
    columns.push({ byPerson, worth })
  }

  return { people, columns }
}

/** The name, id and email. A folder of submissions has only names, but an exam's class list may have the rest. */
function identityCells(person: Person, columns: readonly ExamColumn[]): CsvRow {
  let { id, email } = person
  for (const { byPerson } of columns) {
    id ??= byPerson.get(person)?.id ?? null
    email ??= byPerson.get(person)?.email ?? null
  }

  return [person.student, id ?? "", email ?? ""]
}

/**
 * Matches marks to people. If the two lists have no id in common, their ids are of different kinds, such as a
 * university's and Moodle's, and are ignored.
 */
function marksOf<T extends Person>(people: readonly Person[], marks: readonly T[]): Map<Person, T> {
  const haveSameKind = people.some(({ id }) => id !== null && marks.some((mark) => mark.id === id))
  const comparable = people.map((person) => (haveSameKind ? person : { ...person, id: null }))
  const matched = matchRecords(comparable, marks)

  const byPerson = new Map<Person, T>()
  for (const [i, person] of people.entries()) {
    const mark = matched.get(comparable[i] ?? person)
    if (mark) byPerson.set(person, mark)
  }
  return byPerson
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
