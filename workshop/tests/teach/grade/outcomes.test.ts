/** Tests which states have a number, what a roster tells us, and how the feedback explains a score. */
import { expect, test } from "vitest"
import { parseCsv } from "../../../teach/csv.ts"
import { toGradescope } from "../../../teach/grade/autograder/gradescope-results.ts"
import { formatFeedback } from "../../../teach/grade/out/feedback.ts"
import { formatGrades } from "../../../teach/grade/out/grades-csv.ts"
import { notices } from "../../../teach/grade/out/open-questions.ts"
import { formatForPlatforms } from "../../../teach/grade/out/platforms/platform-files.ts"
import { collection, entry, gradebookOf, gradeTests, person, resultWith, totalsOf } from "../../helpers/course.ts"

const due = "projects: { 4: { due: 2027-02-05 23:59 }, 5: {} }\n"
const extended = `${due}extensions: [{ student: ben, days: 5 }]`

const onTime = { isNotMarkedLate: true } as const
const passed = { id: "4a.1", title: "", rules: [1], points: 1, passed: true }
const unwritten = { ...passed, passed: false, unwritten: true } as const

test.each([
  ["nothing", "2027-02-07", [], "not due"],
  ["nothing", "2027-02-12", [], 0],
  ["a skeleton", "2027-02-07", [entry("ben", "skeleton")], "not due"],
  ["a skeleton", "2027-02-12", [entry("ben", "skeleton")], 0],
  ["work that earns nothing", "2027-02-07", [entry("ben", "0")], 0],
  ["work that Canvas calls late", "2027-02-07", [entry("ben", "8", { doubt: "marked late" })], 8],
])("with an extension until 10 February, and %s on %s", (_, time, entries, total) => {
  const results = { skeleton: [{ tests: [unwritten, { ...passed, points: 0 }], hasSecrets: false }] }
  const collections = [collection(time, [entry("ada", "7", onTime), ...entries])]

  expect(totalsOf({ settings: extended, collections, results })).toEqual([7, total])
})

test("a folder with one repaired upload does not show that another student has missed their deadline", () => {
  const collections = [
    collection("2027-02-07", [entry("ada", "7", onTime), entry("cy", "7", onTime)]),
    collection("2027-02-12", [entry("cy", "7")]),
  ]
  expect(totalsOf({ settings: extended, roster: "ada\nben\ncy", collections })).toEqual([7, "not due", 7])
})

test.each([
  ["complete and punctual", "10", "2027-02-05", 10],
  ["complete but late", "10", "2027-02-07", "pending"],
  ["incomplete", "9", "2027-02-05", "pending"],
])("an unreadable upload beside work that is %s", (_, submission, time, total) => {
  const entries = [entry("ada", "x", { unreadable: "damaged" }), entry("ada", submission, { time: Date.parse(time) })]
  expect(totalsOf({ settings: due, roster: "ada", collections: [collection("2027-02-09", entries)] })).toEqual([total])
})

test("a state without a number changes nothing in Canvas, and holds back no other score", () => {
  const roster = "Student,ID,Section,Project 4: The log (77)\nada,1,A,EX\nben,2,A,\ncy,3,A,"
  const settings = `${extended}\nscores: [{ student: cy, project: 4, score: excused, reason: Ill }]`
  const entries = ["ada", "ben", "cy"].map((name) => entry(name, "8"))
  const collections = [collection("2027-02-07", []), collection("2027-02-08", entries, { project: 5 })]

  const gradebook = gradebookOf({ roster, settings, collections })
  const files = formatForPlatforms(gradebook)

  expect(formatGrades(gradebook)).toMatch(/ada,1,,excused,8,8,10\s+ben,2,,not due,8,not due,20\s+cy,3,,excused,8,8,10/)
  expect(files.get("canvas.csv")).toMatch(/,10,10\s+ada,1,A,EX,8\s+$/)
  expect(files.get("canvas-project-5.csv")).toMatch(/ben,2,A,8\s+cy,3,A,8/)
})

test("Gradescope gets the reason for an unreadable upload, and no score", () => {
  const { gradebook, row } = gradeTests({ 4: [] }, "", { unreadable: "a.7z cannot be read" })
  const results = JSON.stringify(toGradescope(gradebook, row, {}))

  expect(results).toContain("a.7z cannot be read")
  expect(results).not.toContain('"score"')
})

test("a collection in which nobody has begun is a question, until it is confirmed or a later one has work", () => {
  const results = { skeleton: [{ tests: [unwritten], hasSecrets: false }] }
  const wrong = collection("2027-02-07", [entry("ada", "skeleton")])
  const right = collection("2027-02-08", [entry("ada", "7")])

  expect(totalsOf({ results, collections: [wrong] })).toEqual(["pending", "pending"])
  expect(totalsOf({ results, collections: [wrong], settings: "confirmed: [2027-02-07]" })).toEqual([0, 0])
  expect(totalsOf({ results, collections: [wrong, right] })).toEqual([7, 0])
})

test("last week's download is a question too if a few students are ahead, but an early look is none", () => {
  const results = { skeleton: [{ tests: [unwritten], hasSecrets: false }] }
  const entries = [entry("ada", "7", onTime), entry("ben", "skeleton"), entry("cy", null)]
  const totalsOn = (time: string) =>
    totalsOf({ settings: due, roster: "ada\nben\ncy", results, collections: [collection(time, entries)] })

  expect(totalsOn("2027-02-07")).toEqual([7, "pending", "pending"])
  expect(totalsOn("2027-02-01")).toEqual([7, "not due", "not due"])
})

test("a student who is missing from the latest collection is named", () => {
  const gradebook = gradebookOf({ collections: [collection("2027-02-07", [entry("ada", "7")])] })
  expect(notices(gradebook).flatMap(({ cases }) => cases)).toEqual(["ben"])
})

test("an unreadable upload that could earn a bonus is a question", () => {
  const results = { done: [{ tests: [passed, { ...unwritten, isOptional: true } as const], hasSecrets: false }] }
  const collections = [collection("2027-02-01", [entry("ada", "x", { unreadable: "damaged" }), entry("ada", "done")])]

  expect(totalsOf({ roster: "ada", results, collections })).toEqual(["pending"])
  expect(totalsOf({ roster: "ada", results, collections, settings: "bonusPercent: 0" })).toEqual([10])
})

test.each([
  ["1 day 9 hours late", "Sunday, 7 February 2027, 9:00 AM", 8],
  ["16 mins 20 secs late", "Saturday, February 6, 2027, 12:15 AM", 9],
  ["13 hours 1 min late", "Saturday, 6 February 2027, 13:00", 9],
  ["Submitted for grading", "Friday, 5 February 2027, 11:00 PM", 10],
  ["1 day 3 hours late", "Sunday, 7 February 2027, 9:00 AM", "pending"],
  ["2 hours late", "Friday, 5 February 2027, 11:00 PM", "pending"],
  ["Submitted for grading", "Sunday, 7 February 2027, 9:00 AM", "pending"],
  ["1 day 9 hours late", "07/02/27", "pending"],
])("Moodle's %j at %j gives %j", (status, time, total) => {
  const roster = `Identifier,Full name,Status,Last modified (submission)\nParticipant 1,Ada,${status},"${time}"`
  const collections = [collection("2027-02-09", [entry(person("Ada", "Participant 1"), "10")])]

  expect(totalsOf({ settings: due, roster, collections })).toEqual([total])
})

test("a worksheet has each student's own identifier, their extension, and whether they have handed in", () => {
  const extension = "Extension granted until: Wednesday, 10 February 2027, 11:59 PM"
  const roster = `Identifier,Full name,Status,Last modified (submission)
Participant 1,Ada,"Submitted for grading - ${extension}","Sunday, 7 February 2027, 9:00 AM"
Participant 2,Ben,No submission,-
Participant 3,Cy,"No submission - ${extension}",-
Participant 4,Dev,No submission,-
Participant 5,Eve,Submitted for grading,"Friday, 5 February 2027, 9:00 AM"`
  const collections = [collection("2027-02-09", [entry(person("Ada", "Participant 1"), "10")])]
  const files = formatForPlatforms(gradebookOf({ roster, collections, settings: `${due}aliases: { Ada: [Ada, Ben] }` }))

  const [, ...rows] = parseCsv("moodle-4.csv", files.get("moodle-4.csv") ?? "")
  expect(rows.map((cells) => cells.slice(0, 4).join())).toEqual(["Participant 1,Ada,10,", "Participant 2,Ben,10,"])
})

test("an old worksheet does not make a later version punctual", () => {
  const roster = 'Identifier,Name,Last modified (submission)\nParticipant 1,Ada,"Friday, 5 February 2027, 9:00 AM"'
  const ada = person("Ada", "Participant 1")
  const collections = [collection("2027-02-07", [entry(ada, "5")]), collection("2027-02-09", [entry(ada, "10")])]

  expect(totalsOf({ settings: due, roster, collections })).toEqual(["pending"])
})

test.each(["dev@x", "dev", "Dev Patel", "pateldev", "104"])("the alias %j lets Dev hand in for a pair", (alias) => {
  const roster = 'Student,ID,SIS Login ID,Section\n"Patel, Dev",104,dev@x,A\n"Ray, Eve",105,eve@x,A'
  const collections = [4, 5].map((project) =>
    collection("2027-01-01", [entry(person("pateldev", "104"), "7")], { project }),
  )

  expect(totalsOf({ roster, collections, settings: `aliases: { ${alias}: { 4: [dev, eve] } }` })).toEqual([14, 7])
})

test("a void collection of format 1 without copies stays void when more is found in it", () => {
  const again = [entry("ada", "7", { upload: "a" }), entry("ada", "9", { upload: "a" })]
  const collections = [collection("2027-01-01", [entry("ada", "7")], { format: 1 }), collection("2027-01-02", again)]

  expect(gradebookOf({ collections, settings: "void: [{ collection: 2027-01-01, reason: x }]" }).projects).toEqual([])
})

test("a column that we do not need may have any heading", () => {
  expect(gradebookOf({ roster: "email,Gruppe\nada@x,Montag\nben@x,Montag" }).rows).toHaveLength(2)
})

test("the feedback shows the tests that count, the bonus, the cap and the penalty", () => {
  const tests = [
    ...resultWith(8).tests,
    { ...passed, id: "4b.1", points: 0 },
    { ...passed, id: "4c.1", isOptional: true, points: 3 },
    { ...unwritten, id: "4c.2", isOptional: true },
    { ...passed, id: "4i.1", points: 0, passed: false, isSafety: true, unsafe: true },
  ] as const
  const { gradebook, row } = gradeTests({ 4: tests }, due, { time: Date.parse("2027-02-07T12:00Z") })
  const feedback = formatFeedback(gradebook, row)

  expect(feedback).toMatch(/8\/10 × 10 = 8\..*3\/4 × 20% × 10 = 1.5\..*9\.5.*50% × 10 = 5\..*5 × 80% = 4\..*4 of 10/s)
  expect(feedback).not.toContain("4c.2")
})
