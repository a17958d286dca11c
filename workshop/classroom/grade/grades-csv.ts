/** `grades.csv` has a row for each student, with the marks for projects and for exams. Either may be marked first. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { filesIn, writeAtomically } from "../../lib/files.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { formatJson, formatSome } from "../../lib/text/style.ts"
import { formatCsv, type Row } from "../csv.ts"
import { totalOf } from "./feedback.ts"
import { person, personOf, type Person } from "./person.ts"
import { matchRecords } from "./places.ts"
import { classRecords, isGraded, placesIn, projectsIn, type StudentRecord } from "./record.ts"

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

/** @throws UsageError if the folder is in use for something else */
export function requireGradesFolder(option: string, out: string): void {
  if (!existsSync(out)) return
  if (!statSync(out).isDirectory()) throw new UsageError(`${option} ${out}: not a folder`)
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
  return writeGradesCsv(out, classRecords(out)).filter((each) =>
    exam.marks.some(({ student }) => student === each.student),
  )
}

/** @returns the students who sat an exam, but match nobody with marks for projects */
export function writeGradesCsv(out: string, students: readonly StudentRecord[]): readonly Person[] {
  const graded = projectsIn(students)
  const exams = examsIn(out)
  const people: Person[] = [...students]
  const columns = exams.map(({ marks, worth }) => {
    const own = marksOf(people, marks)
    const matched = new Set(own.values())
    for (const each of marks.filter((each) => !matched.has(each))) {
      people.push(each)
      own.set(each, each)
    }
    return { own, worth }
  })
  const projectHead = ["commit", "submitted", ...graded.map((n) => `project ${n}`), "total", "of"]
  const head = ["student", "id", "email", ...projectHead, ...exams.flatMap(({ name }) => [name, `${name} of`])]
  const rows = people.map((each, i) => {
    const record = students[i]
    const projects = record ? projectCells(record, graded) : projectHead.map(() => "")
    // A folder of submissions has only names, but the class list may have more.
    const known = [each, ...columns.flatMap(({ own }) => own.get(each) ?? [])]
    const [id = "", email = ""] = (["id", "email"] as const).map((key) => known.flatMap((one) => one[key] ?? [])[0])
    return [
      each.student,
      id,
      email,
      ...projects,
      ...columns.flatMap(({ own, worth }) => [own.get(each)?.mark ?? "", worth]),
    ]
  })
  writeAtomically(join(out, "grades.csv"), formatCsv([head, ...rows]))
  const hasSat = (each: Person): boolean => columns.some(({ own }) => (own.get(each)?.mark ?? "") !== "")
  return students.length === 0 ? [] : people.slice(students.length).filter(hasSat).map(personOf)
}

/**
 * If two lists have no id in common, their ids are of different kinds, such as a university's and Moodle's, and tell
 * nothing.
 */
function marksOf<T extends Person>(people: readonly Person[], marks: readonly T[]): Map<Person, T> {
  const haveSameKind = people.some(({ id }) => id !== null && marks.some((each) => each.id === id))
  const comparable = people.map((each) => (haveSameKind ? each : { ...each, id: null }))
  const matched = matchRecords(comparable, marks)
  return new Map(
    people.flatMap((each, i) => {
      const mark = matched.get(comparable[i] ?? each)
      return mark ? [[each, mark] as const] : []
    }),
  )
}

function projectCells(student: StudentRecord, graded: readonly number[]): Row {
  const { mark, worth } = totalOf(student)
  const marks = graded.map((n) => {
    const result = student.stages.find(({ stage }) => stage === n)
    return result === undefined ? "" : isGraded(result) ? result.mark : "not graded"
  })
  const when = student.submitted === null ? "" : new Date(student.submitted).toISOString()
  return [student.commit ?? "", when, ...marks, mark ?? "not graded", worth]
}
