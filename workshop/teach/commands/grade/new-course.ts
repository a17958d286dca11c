/** Starts a course folder for the first command that needs one, and says so. */
import { createCourse, isCourse, rosterPath, settingsPath, startRoster } from "../../grade/settings/course-folder.ts"
import type { Person } from "../../people/person.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, count } from "../../../lib/text/style.ts"

/** @returns whether the course is new */
export function createCourseIfMissing(folder: string): boolean {
  if (isCourse(folder)) return false

  createCourse(folder)
  print(`Created ${bold(settingsPath(folder))}, with the default settings.`)
  return true
}

/** @param source  where the people were found */
export function createRosterIfMissing(folder: string, people: readonly Person[], source: string): void {
  const students = startRoster(folder, people)
  if (students > 0) print(`Created ${bold(rosterPath(folder))}, with the ${count(students, "student")} in ${source}.`)
}
