/**
 * Finds the students on the class list who have handed in nothing. No record is stored for them. Their first submission
 * may have another kind of id than the list, such as a branch name, and they would then end up with two records.
 */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { writeAtomically } from "../../lib/files.ts"
import { formatJson } from "../../lib/text/style.ts"
import { person, type Person } from "../people/person.ts"
import { matchLists } from "./student-folders.ts"

/**
 * The copy of the class list in the output folder `out`. Later runs of `grade` and `exam mark` need it to write
 * `grades.csv` again.
 */
const listFile = (out: string): string => join(out, "class-list.json")

export function saveClassList(out: string, list: readonly Person[]): void {
  writeAtomically(listFile(out), formatJson(list))
}

/** Returns an empty list if `grade` was never given one. */
export function savedClassList(out: string): readonly Person[] {
  if (!existsSync(listFile(out))) return []
  return z.array(person).parse(JSON.parse(readFileSync(listFile(out), "utf8")))
}

export interface Attendance {
  /** Each student's entry in the list, if they have one. */
  readonly entries: ReadonlyMap<Person, Person>
  /** The entries that belong to no student. */
  readonly absent: readonly Person[]
}

/**
 * Matches students to the entries of the class list.
 * @param students  those who have handed in anything
 */
export function compareWithClassList(students: readonly Person[], list: readonly Person[]): Attendance {
  const entries = matchLists(students, list)
  const present = new Set(entries.values())
  return { entries, absent: list.filter((entry) => !present.has(entry)) }
}
