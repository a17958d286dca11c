/** Tests how `grade` finds the student behind a submission. A score must never go to another person. */
import { expect, test } from "vitest"
import { findSubmissions } from "../../../teach/grade/collect/find-submissions.ts"
import { findPeople, foldCase, formatPerson, takeName, type Person } from "../../../teach/people/person.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { collection, entry, gradebookOf, person, totalsOf } from "../../helpers/course.ts"
import { makeFolder } from "../../helpers/folder.ts"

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
  const { work } = findSubmissions(makeFolder({ "submission_metadata.yml": metadata, ...folders }))
  const joerg = person("Jörg", null, "joerg@example.edu")
  const wei = person("Wei Li", "0017", "wei@example.edu")
  const li = person("Wei Li", "18", "li@example.edu")

  expect(work).toMatchObject([
    { authors: [person("Gone")] },
    { authors: [wei, joerg], time: Date.parse("2026-12-03T18:00:01.394Z") },
    { authors: [li], time: Date.parse("2026-12-03T18:00:00Z") },
    { authors: [li], time: Date.parse("2026-12-02T10:00:00Z") },
  ])
  expect(work[0]?.incomplete).toContain("submission_4")
  expect(() => findSubmissions(makeFolder({ "submission_metadata.yml": "a: [" }))).toThrow(UsageError)
})

test("every student gets a folder of their own that is valid on every system", () => {
  const names = ["Ann", "ann", "é", "e\u0301", "a/b", "a:b", "..", "NUL", "dot.", "😀".repeat(99), "😀".repeat(98)]
  const taken = new Set<string>()
  const folderNames = names.map((name) => takeName(person(name), taken))

  expect(new Set(folderNames.map(foldCase)).size).toBe(names.length)
  expect(folderNames.slice(0, 9)).toEqual(["Ann", "ann 2", "é", "é 2", "a-b", "a-b 2", "--", "_NUL", "dot-"])
})

const rosters = {
  own: "name,id,email\nAda Quill,01,ada@x\nWei Li,02,wei@x\nWei Li,03,li@x",
  Moodle:
    "Identifier,Full name,Email address\nParticipant 1,Ada Quill,ada@x\nParticipant 2,Wei Li,\nParticipant 3,Wei Li,",
  Canvas: 'Student,ID,SIS User ID,SIS Login ID,Section\n  Points Possible,,,,\n"Quill, Ada",1001,s1,ada@x,A',
}

test.each<[keyof typeof rosters, Person, string | undefined]>([
  ["own", person("ada quill"), "01"],
  ["own", person("02"), "02"],
  ["own", person("LI@x"), "03"],
  ["own", person("Wei Li"), undefined],
  ["own", person("W. Li", "03"), "03"],
  ["own", person("Ada Quill", "02", "ada@x"), "01"],
  ["own", person("Eve", "01", "eve@x"), undefined],
  ["own", person("Ada Quill", "99"), undefined],
  ["own", person("Ada Quill", null, "other@x"), undefined],
  ["own", person("Ada Quill", "Participant 7"), "01"],
  ["Moodle", person("Wei Li", "Participant 3"), "Participant 3"],
  ["Moodle", person("Ada Quill", "Participant 21"), "Participant 1"],
  ["Moodle", person("Wei Li", "Participant 22"), undefined],
  ["Canvas", person("quillada", "1001"), "1001"],
  ["Canvas", person("Ada Quill"), "1001"],
  ["Canvas", person("A. Q.", "s1"), "1001"],
  ["Canvas", person("A. Q.", null, "ada@x"), "1001"],
])("with the %s roster, the work of %j goes to the id %s", (kind, author, id) => {
  const collections = [collection("2026-01-01", [entry(author, "10")])]
  const { rows, unclaimed } = gradebookOf({ roster: rosters[kind], collections })

  expect(rows.find(({ total }) => total.outcome.score === 10)?.student.id).toBe(id)
  expect(unclaimed.map(({ upload }) => upload.author)).toEqual(id === undefined ? [author] : [])
})

test("a name is not enough if the source has two authors of that name", () => {
  const entries = [entry(person("ada", "Participant 1"), "10"), entry(person("ada", "Participant 2"), "3")]
  expect(totalsOf({ roster: "ada", collections: [collection("2026-01-01", entries)] })).toEqual(["pending"])
})

test.each([
  ["", [7, "pending"]],
  ["aliases: { Laptop: ben }", [7, 9]],
  ["aliases: { laptop: [ada, ben] }", [9, 9]],
  ["ignored: [laptop]", [7, 0]],
])("the work of an unknown author, with the settings %j, gives %j", (settings, totals) => {
  const collections = [collection("2026-01-01", [entry("ada", "7"), entry("laptop", "9")])]
  expect(totalsOf({ settings, collections })).toEqual(totals)
})

test("a student who leaves breaks no setting, and gets their scores back on returning", () => {
  const collections = [collection("2026-01-01", [entry("ada", "7"), entry("ben", "9")])]
  const settings = `projects: { 4: { due: 2026-02-01 12:00 } }
extensions: [{ student: ben, days: 1 }]
ignored: [ben]`

  expect(gradebookOf({ settings, collections, roster: "ada" })).toMatchObject({
    rows: [{ total: { outcome: { score: 7 } } }],
    unclaimed: [],
  })
  expect(totalsOf({ settings, collections })).toEqual([7, 9])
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

test("an alias for a name does not take the work of a namesake whom the roster knows", () => {
  const roster = "name,email\nWei Li,wei1@x\nW. Li,wei2@x"
  const entries = [entry(person("Wei Li", null, "wei1@x"), "9"), entry(person("Wei Li", null, "private@y"), "4")]
  const collections = [collection("2026-10-01", entries)]

  expect(totalsOf({ roster, collections, settings: "aliases: { Wei Li: wei2@x }" })).toEqual([9, 4])
})

test("aliases cannot make two of Moodle's participants one student", () => {
  const collections = [
    collection(
      "2026-10-01",
      [1, 2].map((n) => entry(person("Wei", `Participant ${n}`), `${n}`)),
    ),
  ]
  const settings = "aliases:\n  Participant 1: ada\n  Participant 2: ada"

  expect(() => totalsOf({ collections, settings })).toThrow(/course.yaml:4: .*\bada\b/)
})

test("both partners of a pair on Moodle can upload, although one of them hands in for both", () => {
  const entries = [entry(person("ada", "Participant 1"), "9"), entry(person("ben", "Participant 2"), "4")]
  const collections = [collection("2026-10-01", entries)]

  expect(totalsOf({ collections, settings: "aliases: { ada: [ada, ben] }" })).toEqual([9, 9])
})
