/**
 * Tests how `grade` recognizes students across submissions, lists and runs. A result must never move to another person.
 */
import { execFileSync } from "node:child_process"
import { chmodSync, existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { saveClassList } from "../../classroom/grade/absent.ts"
import { findSubmissions } from "../../classroom/grade/collect/find-submissions.ts"
import { addExamMarks, requireGradesFolder } from "../../classroom/grade/out/grades-csv.ts"
import { findPeople, foldCase, formatPerson, type Person } from "../../classroom/people/person.ts"
import { assignFolderNames } from "../../classroom/grade/student-folders.ts"
import { allRecords, writeRecord } from "../../classroom/grade/run/test-records.ts"
import { writeReports } from "../../classroom/grade/out/write-out.ts"
import { quoteForShell } from "../../commands/teach/grade-warnings.ts"
import { git } from "../../lib/git.ts"
import { root } from "../../lib/root.ts"
import { makeFolder } from "../helpers/folder.ts"

const person = (student: string, id: string | null = null, email: string | null = null) => ({ student, id, email })
const emptyRecord = { commit: null, submitted: null, remarks: [], stages: [] }

/**
 * Writes an empty record for each student, as a run of `grade` does.
 * @returns their folders
 */
function enrol(out: string, ...people: readonly Person[]): readonly string[] {
  const withFolders = assignFolderNames(out, people)
  for (const student of withFolders) writeRecord(out, { ...student, ...emptyRecord })
  return withFolders.map(({ folderName }) => folderName)
}

const metadata = `---
submission_1:
  :submitters:
  - :name: Wei Li
    :sid: 0017
    :email: wei@example.edu
  - :name: !binary |-
      SsO2cmc=
    :sid:
    :email: joerg@example.edu
  :created_at: &1 2026-12-03 18:00:01.394923000 Z
  :results:
    output: |
      :name: Nobody
  :history:
  - :created_at: 2026-12-01 08:00:00.000000000 Z
    :submitters:
    - :name: A former partner
submission_2:
  :submitters:
  - :name: Wei Li
    :sid: '18'
    :email: li@example.edu
  :created_at: 2026-12-03 10:00:00.000000000 -08:00
submission_3:
  :submitters:
  - :name: Wei Li
    :sid: '18'
    :email: li@example.edu
  :created_at: 2026-12-02 10:00:00
submission_4:
  :submitters:
  - :name: Gone
  :created_at: *1
`

test("Gradescope: two students of one name, a pair, and a student in two submissions", () => {
  const folders = Object.fromEntries([1, 2, 3].map((n) => [`submission_${n}/index.ts`, ""]))
  const { submissions, warnings } = findSubmissions(makeFolder({ "submission_metadata.yml": metadata, ...folders }))
  const joerg = person("Jörg", null, "joerg@example.edu")
  const wei = person("Wei Li", "0017", "wei@example.edu")

  expect(submissions).toMatchObject([
    { ...joerg, partners: [wei], submitted: Date.parse("2026-12-03T18:00:01.394Z") },
    { ...wei, partners: [joerg], folder: submissions[0]?.folder },
    { ...person("Wei Li", "18", "li@example.edu"), partners: [], submitted: Date.parse("2026-12-03T18:00:00Z") },
  ])
  expect(warnings).toEqual([
    "Wei Li (18) is in several submissions; the latest counts: submission_2",
    "Gone: the export has no folder submission_4, so it is not graded",
  ])
  expect(() => findSubmissions(makeFolder({ "submission_metadata.yml": "a: [" }))).toThrow("as Gradescope writes it")
})

test("a list has ids, emails and pairs", () => {
  const list = (text: string) => findSubmissions(join(makeFolder({ "list.tsv": text }), "list.tsv")).submissions

  expect(list("Bo\t.\t\t1\tbo@example.edu\r\nBo\t.\t\t2\r\n")).toMatchObject([
    { ...person("Bo", "1", "bo@example.edu"), partners: [person("Bo", "2")] },
    person("Bo", "2"),
  ])
  expect(() => list("Al\t.\t\t1\nBo\t..\t\t1\n")).toThrow("Bo (1) appears twice")
  expect(() => list("Al\t.\t\tal@example.edu\t1\n")).toThrow('list.tsv:1: "1" is not an email address')
})

test("every student gets a folder of their own that is valid on every system", () => {
  const names = ["Ann", "ann", "é", "e\u0301", "a/b", "a:b", "..", "NUL", "dot.", "😀".repeat(99), "😀".repeat(98)]
  const out = makeFolder()
  const people = names.map((name) => person(name))
  const folderNames = enrol(out, ...people)

  expect(new Set(folderNames.map(foldCase)).size).toBe(names.length)
  expect(folderNames.slice(0, 9)).toEqual(["Ann", "ann 2", "é", "é 2", "a-b", "a-b 2", "--", "_NUL", "dot-"])
  expect(enrol(out, ...people.toReversed())).toEqual(folderNames.toReversed())
})

test("a student keeps their folder when a namesake turns up, or when their name or id is corrected", () => {
  const out = makeFolder()

  expect(enrol(out, person("Bo", "2", "b@x"))).toEqual(["Bo (2)"])
  expect(enrol(out, person("Bo", "1", "a@x"))).toEqual(["Bo (1)"])
  expect(enrol(out, person("Bob", "1", "a@x"), person("Bo", "02", "B@x"))).toEqual(["Bo (1)", "Bo (2)"])
  expect(enrol(out, person("Eve", "1", "e@x"))).toEqual(["Eve (1)"])
})

test("Moodle's students keep their folders in the next assignment, unless the name could be somebody else's", () => {
  const out = makeFolder()
  const week = (n: number) => ["Al", "Bo", "Bo"].map((name, i) => person(name, `Participant ${n}${i}`))

  expect(enrol(out, ...week(1))).toEqual(["Al (Participant 10)", "Bo (Participant 11)", "Bo (Participant 12)"])
  expect(enrol(out, ...week(2))).toEqual(["Al (Participant 10)", "Bo (Participant 21)", "Bo (Participant 22)"])
  expect(enrol(out, person("Al", "7", "al@x"))).toEqual(["Al (Participant 10)"])
  expect(enrol(out, person("Al", "Participant 30", "other@x"))).toEqual(["Al (Participant 30)"])
})

test("a list that has only the name does not erase the id or the email address", () => {
  const out = makeFolder()
  enrol(out, person("Al", "1", "al@x"))
  enrol(out, person("Al"))

  expect(allRecords(out)).toMatchObject([person("Al", "1", "al@x")])
})

test("a record without an id is used only if one student has its name", () => {
  const out = makeFolder()
  enrol(out, person("Al"), person("Bo"))

  expect(enrol(out, person("Al", "1"), person("Bo", "2"), person("Bo", "3"))).toEqual(["Al", "Bo (2)", "Bo (3)"])
})

test("a record in a student's folder, where early releases kept it, is refused and kept", () => {
  const path = "students/Al/result.json"
  const out = makeFolder({ [path]: JSON.stringify({ student: "Al", ...emptyRecord }) })

  expect(() => requireGradesFolder("--out", out)).toThrow("is from before release 4")
  expect(existsSync(join(out, path))).toBe(true)
})

test("an instructor names a student by id, email or name", () => {
  const people = [person("Bo", "Participant 1", "bo@x"), person("Bo", "2"), person("Al")]
  const find = (text: string) => findPeople(people, text).map(formatPerson)

  expect(find("1")).toEqual(["Bo (Participant 1)"])
  expect(find("BO@x")).toEqual(["Bo (Participant 1)"])
  expect(find("Bo (2)")).toEqual(["Bo (2)"])
  expect(find("al")).toEqual(["Al"])
  expect(find("Bo")).toEqual(["Bo (Participant 1)", "Bo (2)"])
  expect(find("Cy")).toEqual([])
})

test.skipIf(process.platform === "win32")("grades.csv has ids and emails, and mail.sh uses the emails", () => {
  // This fake `mail` command prints the recipient and the first line of the message.
  const out = makeFolder({ mail: '#!/bin/sh\necho "$3 $(head -n 1)"' })
  chmodSync(join(out, "mail"), 0o755)

  const mail = (): string => {
    writeReports(out, allRecords(out))
    const script = join(root, "workshop/classroom/grade/ready/feedback/mail.sh")
    return execFileSync("sh", [script, out], { env: { PATH: `${out}:/usr/bin:/bin` }, encoding: "utf8", stdio: "pipe" })
  }

  enrol(out, person("Bo", "01", "a@x"), person("Bo", "2", "b@x"))
  expect(mail()).toBe("a@x # Bo: 0 of 0\nb@x # Bo: 0 of 0\n")
  expect(readFileSync(join(out, "grades.csv"), "utf8")).toMatch(/^student,id,email,commit,.*\r\nBo,01,a@x,/)

  enrol(out, person("Cy"))
  expect(mail).toThrow('"Cy" has no email address')

  saveClassList(out, [person("Cy", null, "c@x")])
  expect(mail()).toContain("c@x # Cy: 0 of 0")
})

test.skipIf(process.platform === "win32")("push.sh pushes nothing to a repository that students share", () => {
  const folder = makeFolder({
    "grades/students/ann/feedback.md": "# ann: 1 of 2",
    "grades/students/bo/feedback.md": "# bo: 2 of 2",
  })
  git(folder, ["init", "--quiet", "--bare", "class.git"])
  for (const name of ["ann", "bo"]) git(folder, ["clone", "--quiet", "class.git", `clones/${name}`])

  const script = join(root, "workshop/classroom/grade/ready/feedback/push.sh")
  const push = () => execFileSync("sh", [script, "grades", "clones"], { cwd: folder, stdio: "pipe" })

  expect(push).toThrow("several students share this repository")
  expect(git(join(folder, "class.git"), ["branch"])).toBe("")
})

test("everyone on the class list has one row, before and after an exam and their first submission", () => {
  const out = makeFolder()
  const list = [person("Ann", "17", "ann@example.edu"), person("Bo", "18")]
  const rows = () => readFileSync(join(out, "grades.csv"), "utf8").trim().split(/\r?\n/).slice(1)

  enrol(out, person("ann", "ann"))
  saveClassList(out, list)
  addExamMarks(out, { name: "exam", id: "1", worth: 9, marks: list.map((entry) => ({ ...entry, mark: 7 })) })
  expect(rows()).toEqual(["ann,ann,ann@example.edu,,,0,0,7,9", "Bo,18,,,,0,0,7,9"])

  enrol(out, person("bo", "bo"))
  writeReports(out, allRecords(out))
  expect(rows()).toEqual(["ann,ann,ann@example.edu,,,0,0,7,9", "bo,bo,,,,0,0,7,9"])
})

test.skipIf(process.platform === "win32")("a name in the advice to add --trust starts no program", () => {
  const name = "O'Neil $(echo ran) `echo ran`"
  expect(execFileSync("sh", ["-c", `printf %s ${quoteForShell(name)}`], { encoding: "utf8" })).toBe(name)
})
