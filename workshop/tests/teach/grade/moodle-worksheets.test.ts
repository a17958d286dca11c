/** Tests what happens when Moodle's worksheets cannot be read, or change from week to week. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { filesIn } from "../../../lib/files.ts"
import { FactStore } from "../../../teach/grade/facts/fact-store.ts"
import { openQuestions } from "../../../teach/grade/out/open-questions.ts"
import { collection, entry, gradebookOf, person, totalsOf } from "../../helpers/course.ts"
import { makeFolder } from "../../helpers/folder.ts"

const due = "projects: { 4: { due: 2027-02-05 23:59 } }\n"
const collections = [collection("2027-02-07", [entry(person("Ada", "Participant 1"), "7")])]

const worksheetWith = (bensCells: string): string => `Identifier,Full name,Status,Last modified (submission)
Participant 1,Ada,Submitted for grading,"Friday, 5 February 2027, 9:00 AM"
Participant 2,Ben,${bensCells}`

const roster = worksheetWith("No submission - Extension granted until: 2027-02-10,-")

test.each([
  ["no answer", due, [7, "pending"]],
  ["its date", `${due}extensions: [{ student: Ben, projects: [4], until: 2027-02-10 23:59 }]`, [7, "not due"]],
  ["another for all projects", `${due}extensions: [{ student: Ben, days: 1 }]`, [7, "pending"]],
  ["a partner", `${due}aliases: { Ada: [Ada, Ben] }`, ["pending", "pending"]],
  ["no deadline", "", [7, 0]],
])("an extension whose date cannot be read, with %s", (_, settings, totals) => {
  expect(totalsOf({ roster, settings, collections })).toEqual(totals)
})

test("the line that asks for an extension's date is its answer", () => {
  const [quote, line = ""] = openQuestions(gradebookOf({ roster, settings: due, collections }), [])[0]?.cases ?? []
  expect(quote).toContain("until: 2027-02-10")

  const settings = `${due}extensions:\n  ${line.replace("YYYY-MM-DD HH:MM", "2027-02-10 23:59")}`
  expect(openQuestions(gradebookOf({ roster, settings, collections }), [])).toEqual([])
})

test("a submission whose time cannot be read is not missing", () => {
  const submitted = worksheetWith("Submitted for grading,05/02/27")
  expect(totalsOf({ roster: submitted, settings: due, collections })).toEqual([7, "pending"])
})

test("a kept worksheet that is damaged is an error", () => {
  const folder = makeFolder({ "roster.csv": roster })
  const store = new FactStore(folder)
  store.keepVersionOf("roster.csv", 0)
  expect(store.read().worksheets).toHaveLength(1)

  for (const path of filesIn("results", folder)) writeFileSync(join(folder, path), "Identif")
  expect(() => store.read()).toThrow(/roster\.\w+\.csv/)
})

test("a student's feedback stays in one folder, although each worksheet gives them another id", () => {
  for (const id of ["Participant 1", "Participant 21"]) {
    const { rows } = gradebookOf({ roster: `Identifier,Full name,Email address\n${id},Ada,ada@x` })
    expect(rows[0]?.student.folderName).toBe("Ada (ada@x)")
  }
})
