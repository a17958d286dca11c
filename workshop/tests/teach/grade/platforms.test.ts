/**
 * Tests that what a roster from Canvas or Moodle knows is used. The rows and the names of files have the form that
 * Moodle 5.1 writes.
 */
import { describe, expect, test } from "vitest"
import { filesIn } from "../../../lib/files.ts"
import { parseCsv } from "../../../teach/csv.ts"
import { findSubmissions } from "../../../teach/grade/collect/find-submissions.ts"
import { withGroupsResolved } from "../../../teach/grade/collect/moodle-groups.ts"
import { formatAuthors } from "../../../teach/grade/collect/source.ts"
import { FactStore } from "../../../teach/grade/facts/fact-store.ts"
import type { Collection } from "../../../teach/grade/facts/facts.ts"
import { notices, openQuestions } from "../../../teach/grade/out/open-questions.ts"
import { formatForPlatforms, newlyExported } from "../../../teach/grade/out/platforms/platform-files.ts"
import type { Gradebook } from "../../../teach/grade/score/gradebook.ts"
import { parseClassList } from "../../../teach/people/class-list.ts"
import { collection, entry, gradebookOf, person, resultWith, totalsOf } from "../../helpers/course.ts"
import { makeFolder } from "../../helpers/folder.ts"

/** A worksheet for Ada, Ben and so on, who are the participants 1, 2 and so on. */
function worksheet(columns: string, ...rows: readonly string[]): string {
  const names = ["Ada", "Ben", "Cy", "Dev", "Eve"]
  const lines = rows.map((cells, i) => `"Participant ${i + 1}",${names[i] ?? ""},${cells}`)
  return [`Identifier,"Full name",${columns}`, ...lines].join("\n")
}

const gradesColumns = 'Grade,"Maximum grade","Grade can be changed"'
const canvasRoster = (maximum: string, ...rows: readonly string[]): string =>
  ["Student,ID,Section,Project 4 (77)", `    Points Possible,,,${maximum}`, ...rows].join("\n")

const fromMoodle = (name: string, n: number, submission: string) => entry(person(name, `Participant ${n}`), submission)
const collected = (...entries: Collection["entries"]) => [collection("2027-02-12", entries)]

/** Each student's row in the only file that has rows, as their name and their grade. */
function uploadOf(gradebook: Gradebook): readonly string[] | "no file" {
  const files = formatForPlatforms(gradebook)
  const moodle = files.get("moodle-4.csv")
  const canvas = files.get("canvas.csv")
  const rowsOf = (text: string, headingRows: number) => parseCsv("", text).slice(headingRows)

  if (moodle !== undefined) return rowsOf(moodle, 1).map(([, name, grade]) => [name, grade].join(" "))
  if (canvas !== undefined) return rowsOf(canvas, 2).map(([name, , , grade]) => [name, grade].join(" "))
  return "no file"
}

const noticesOf = (gradebook: Gradebook) => notices(gradebook).flatMap(({ cases }) => cases)
const answersFor = (gradebook: Gradebook) => openQuestions(gradebook, []).flatMap(({ cases }) => cases)

test("a file has a 0 only if work has earned it or the instructor has set it, and the others are listed", () => {
  const roster = worksheet(gradesColumns, ...Array<string>(4).fill(",10.00,Yes"))
  const skeleton = {
    tests: resultWith(0).tests.map((each) => ({ ...each, unwritten: true as const })),
    hasSecrets: false,
  }
  const gradebook = gradebookOf({
    roster,
    settings: "scores: [{ student: Dev, project: 4, score: 0 of 10, reason: Copied }]",
    collections: collected(fromMoodle("Ada", 1, "0"), fromMoodle("Ben", 2, "skeleton")),
    results: { skeleton: [skeleton] },
  })

  expect(uploadOf(gradebook)).toEqual(["Ada 0", "Dev 0"])
  expect(noticesOf(gradebook)).toEqual([
    "project 4: Ben (Participant 2), Cy (Participant 3)",
    "project 4: Ada (Participant 1), Dev (Participant 4)",
  ])
})

describe("a grade on the platform", () => {
  const roster = worksheet(gradesColumns, "9.00,10.00,Yes", '"6,50",10.00,Yes', ",10.00,No", "9.00,10.00,Yes")
  const collections = collected(fromMoodle("Ada", 1, "7"), fromMoodle("Ben", 2, "7"), fromMoodle("Cy", 3, "7"))
  const exported = [{ assignment: "project 4", id: "Participant 2", grade: 6.5 }]

  test("is replaced only if it is from one of our files", () => {
    const gradebook = gradebookOf({ roster, collections, exported })

    expect(uploadOf(gradebook)).toEqual(["Ben 7"])
    expect(noticesOf(gradebook)).toEqual([
      "Ada (Participant 1), project 4: Moodle has 9.00, and the score here is 7",
      expect.stringMatching(/^Cy .* locked/),
      "Dev (Participant 4), project 4: Moodle has 9.00",
    ])
  })

  test("is known to be ours from the course folder", () => {
    const store = new FactStore(makeFolder())
    store.addExported(newlyExported(gradebookOf({ roster, collections, exported })), 0)
    const stored = store.read().exported

    expect(stored).toEqual([{ assignment: "project 4", id: "Participant 2", grade: 7 }])
    expect(newlyExported(gradebookOf({ roster, collections, exported: [...exported, ...stored] }))).toEqual([])
  })

  test("stays in Canvas too", () => {
    const roster = canvasRoster("10.00", "ada,1,A,9.00", "ben,2,A,N/A", "cy,3,A,")
    const collections = collected(entry("ada", "7"), entry("ben", "7"), entry("cy", "7"))
    expect(uploadOf(gradebookOf({ roster, collections }))).toEqual(["cy 7"])
  })
})

test("Moodle gets back its own time of the grade, without which it would skip the row", () => {
  const time = "Friday, 5 February 2027, 3:10 PM"
  const roster = worksheet('"Last modified (grade)"', `"${time}"`)
  const files = formatForPlatforms(gradebookOf({ roster, collections: collected(fromMoodle("Ada", 1, "7")) }))

  expect(files.get("moodle-4.csv")).toContain(`Participant 1,Ada,7,"${time}"`)
})

describe("the platform's maximum", () => {
  const optional = { id: "4z.1", title: "", rules: [1], points: 1, passed: true, isOptional: true as const }
  const results = { bonus: [{ tests: [...resultWith(10).tests, optional], hasSecrets: false }] }

  function gradebookWith(platform: string, maximum: string, submission: string, answers: string): Gradebook {
    const isMoodle = platform === "Moodle"
    const roster = isMoodle ? worksheet(gradesColumns, `,"${maximum}",Yes`) : canvasRoster(`"${maximum}"`, "Ada,1,A,")
    const collections = collected(isMoodle ? fromMoodle("Ada", 1, submission) : entry("Ada", submission))
    return gradebookOf({ roster, collections, results, settings: `platform: { ${answers} }` })
  }

  test.each([
    ["Moodle", "100.00", "7", "scale: convert", 70],
    ["Canvas", "1,000.00", "7", "scale: convert", 700],
    ["Canvas", "2,50", "7", "scale: convert", 1.75],
    ["Moodle", "12.00", "bonus", "scale: keep", 12],
    ["Moodle", "100.00", "bonus", "scale: convert, bonus: cap", 100],
    ["Canvas", "10.00", "bonus", "bonus: keep", 12],
    ["Canvas", "0.00", "7", "", 7],
  ])("in %s is %s, for %s with { %s }: %d", (platform, maximum, submission, answers, grade) => {
    const gradebook = gradebookWith(platform, maximum, submission, answers)

    expect(uploadOf(gradebook)).toEqual([`Ada ${grade}`])
    expect(answersFor(gradebook)).toEqual([])
  })

  test.each([
    ["Moodle", "100.00", "7", "", ["scale: convert"]],
    ["Canvas", "100.00", "7", "scale: keep", ["scale: convert"]],
    ["Moodle", "12.00", "7", "", ["scale: convert", "scale: keep"]],
    ["Moodle", "10.00", "bonus", "bonus: keep", ["bonus: cap"]],
    ["Canvas", "10.00", "bonus", "", ["bonus: cap", "bonus: keep"]],
  ])("in %s is %s, for %s with { %s }: a question", (platform, maximum, submission, answers, choices) => {
    const gradebook = gradebookWith(platform, maximum, submission, answers)

    expect(uploadOf(gradebook)).toBe("no file")
    expect(answersFor(gradebook).map((line) => line.split(" #")[0])).toEqual(choices)
    expect(newlyExported(gradebook)).toEqual([])
  })

  test("may be a scale of words, which gets no file", () => {
    const roster = worksheet("Grade,Scale", ',"Not yet competent\nCompetent"')
    const gradebook = gradebookOf({ roster, collections: collected(fromMoodle("Ada", 1, "7")) })

    expect(uploadOf(gradebook)).toBe("no file")
    expect(notices(gradebook)[0]?.text).toContain("scale of words")
  })
})

describe("an override in Moodle", () => {
  const on = (day: string): string => `"Friday, ${day} February 2027, 11:59 PM"`
  const roster = worksheet(
    'Status,"Due date","Cut-off date","Last modified (submission)"',
    `"Submitted for grading -  - ",${on("8")},${on("8")},${on("7")}`,
    `"Submitted for grading - 1 day late -  - ",${on("6")},${on("6")},${on("7")}`,
    `"No submission -  - ",${on("20")},${on("20")},-`,
    `"Submitted for grading - 4 days late -  - ",${on("5")},${on("10")},${on("9")}`,
    `"No submission -  - ",${on("5")},${on("6")},-`,
  )
  const settings = "projects: { 4: { due: 2027-02-05 23:59, closes: 2027-02-06 23:59 } }"
  const entries = [fromMoodle("Ada", 1, "10"), fromMoodle("Ben", 2, "10"), fromMoodle("Dev", 4, "10")]

  test("moves the student's deadline, or only the closing date", () => {
    expect(totalsOf({ roster, settings, collections: collected(...entries) })).toEqual([10, 9, "not due", 6, 0])
  })

  test("whose date cannot be read is a question", () => {
    const unreadable = roster.replace(on("20"), "20/02/27")
    expect(totalsOf({ roster: unreadable, settings, collections: collected(...entries) })[2]).toBe("pending")
  })

  test("changes no score of format 1", () => {
    expect(totalsOf({ roster, settings, collections: [collection("2027-02-12", entries, { format: 1 })] })[2]).toBe(0)
  })
})

describe("a group assignment", () => {
  const roster = worksheet("Group", '"Team_B: R&D/2"', '"Team_B: R&D/2"', "Herons", "Default group", "Default group")
  const folders = ["Team B Ramp;D2_3", "Herons_1", "Default group"].map((name) => `${name}_assignsubmission_file`)
  const download = () =>
    findSubmissions(makeFolder(Object.fromEntries(folders.map((name) => [`${name}/index.ts`, ""]))))
  const resolve = (others: readonly Collection[]) =>
    withGroupsResolved(download().work, parseClassList("", roster), () => others).map(formatAuthors)

  test("in Moodle has its members from the worksheet, except for those who have no group", () => {
    expect(resolve([])).toEqual([
      "Default group of Dev and Eve",
      "Cy (Participant 3)",
      "Ada (Participant 1) & Ben (Participant 2)",
    ])
  })

  test("in Moodle is refused with the worksheet of another week", () => {
    const lastWeek = collection("2027-02-01", [fromMoodle("Cy", 3, "7")], { project: 3 })
    expect(() => resolve([lastWeek])).toThrow("worksheet for project 3")
  })

  test("in Moodle is not the work of the participant who has the group's number", () => {
    const collections = collected(fromMoodle("Herons", 1, "7"))
    expect(totalsOf({ roster: worksheet("Status", "", ""), collections })).toEqual(["pending", "pending"])
  })

  test("in Canvas is a question, whose answer gives all members the score", () => {
    const roster = canvasRoster("10", '"Quill, Ada",1,A,', '"Marsh, Ben",2,A,', '"O’Ré, Cy",3,A,')
    const collections = collected(entry(person("herons", "1"), "7"), entry(person("orécy", "3"), "5"))
    expect(totalsOf({ roster, collections })).toEqual(["pending", "pending", 5])

    const [line = ""] = answersFor(gradebookOf({ roster, collections }))
    const settings = `aliases:\n  ${line.replace("STUDENT, STUDENT", "1, 2")}`
    expect(totalsOf({ roster, collections, settings })).toEqual([7, 7, 5])
  })
})

describe("a download from Canvas", () => {
  const filesOf = (files: Readonly<Record<string, string>>) =>
    findSubmissions(makeFolder(files)).work.map((found) => [formatAuthors(found), ...filesIn(".", found.folder)])

  test("has the names that the students gave to their files", () => {
    const files = {
      "ada_1_61_index-3c1d7a52-9b0e-4f6a-8c21-5d4e7f0a9b13.ts": 'import "./figure-2.ts"; import "./step-3"',
      "ada_1_62_figure-2.ts": "",
      "ada_1_63_step-3-1.ts": "",
    }
    expect(filesOf(files)).toEqual([["ada (1)", "figure-2.ts", "index.ts", "step-3.ts"]])
  })

  test("has an upload for a student who has handed in a text or a link", () => {
    expect(filesOf({ "ada_1_text.html": "", "ben_LATE_2_link.html": "" })).toEqual([
      ["ada (1)", "text.html"],
      ["ben (2)", "link.html"],
    ])
  })

  test("is refused if it is anonymous", () => {
    expect(() => filesOf({ "anon_Ab3dE_61_index.ts": "", "LATE_anon_x9Yz0_62_index.ts": "" })).toThrow("anonymous")
  })
})
