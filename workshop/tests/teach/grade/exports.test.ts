/** Tests the files that go back to a platform. */
import { expect, test } from "vitest"
import { parseCsv } from "../../../teach/csv.ts"
import { readIdentity, toClassroom50 } from "../../../teach/grade/autograder/classroom50.ts"
import { formatForPlatforms } from "../../../teach/grade/out/platforms/platform-files.ts"
import { collection, commentOn, entry, gradebookOf, gradeTests, person } from "../../helpers/course.ts"

const linesOf = (csv = ""): readonly string[] => csv.trim().split("\r\n")

test("canvas.csv has Canvas's own columns and ours, and leaves out a student who is pending or absent", () => {
  const roster = `Student,ID,SIS User ID,SIS Login ID,Section,Essay (76),Project 4 (77),Current Score
    Points Possible,,,,,5,10,(read only)
"Quill, Ada",1001,s1,ada@x,A,4,,80
"Marsh, Ben",1002,s2,ben@x,A,3,,60
"Varga, Cleo",1003,s3,cleo@x,B,2,,40
"Student, Test",1999,,9f2c,A,,,`
  const collections = [
    collection("2026-10-01", [entry(person("quillada", "1001"), "7"), entry(person("marshben", "1002"), "not run")]),
    collection("2026-10-08", [entry(person("quillada", "1001"), "9")], { project: 5 }),
  ]
  const papers = [{ author: person("Ben Marsh", "1002"), points: 12 }]
  const markings = [{ id: "A", name: "quiz", time: 1, maxPoints: 20, papers }]
  const files = formatForPlatforms(gradebookOf({ roster, collections, markings }))

  expect(linesOf(files.get("canvas-quiz.csv")).slice(1)).toEqual([
    "Points Possible,,,,,20",
    '"Marsh, Ben",1002,s2,ben@x,A,12',
  ])
  expect(linesOf(files.get("canvas.csv"))).toEqual([
    "Student,ID,SIS User ID,SIS Login ID,Section,Project 4 (77),Project 5",
    "Points Possible,,,,,10,10",
    '"Quill, Ada",1001,s1,ada@x,A,7,9',
  ])
  expect(formatForPlatforms(gradebookOf({})).size).toBe(0)
})

test("each Moodle assignment gets a worksheet with its own identifiers, and the sum of its projects", () => {
  const from = (name: string, n: number, submission: string) => entry(person(name, `Participant ${n}`), submission)
  const collections = [
    collection("2026-10-01", [from("ada", 11, "10")], { project: 2 }),
    collection("2026-10-01", [from("ada", 11, "4")], { project: 3 }),
    collection("2026-10-08", [from("ada", 21, "7"), from("ben", 22, "not run")]),
  ]

  const files = [...formatForPlatforms(gradebookOf({ collections }))]
  const withoutFeedback = (text: string) => parseCsv("", text).map((cells) => cells.slice(0, -1).join())
  const heading = "Identifier,Full name,Grade,Last modified (grade)"

  expect(files.map(([name, text]) => [name, ...withoutFeedback(text)])).toEqual([
    ["moodle-2-3.csv", heading, "Participant 11,ada,7,"],
    ["moodle-4.csv", heading, "Participant 21,ada,7,"],
  ])
})

test("a worksheet has the summary and the comment for its own projects, as HTML that no student has written", () => {
  const remarks = ["<img src=x onerror=alert(1)> [a link](https://example.org) was ignored"]
  const from = (n: number, submission: string) => entry(person("ada", `Participant ${n}`), submission, { remarks })
  const collections = [
    collection("2026-10-01", [from(11, "10")], { project: 3 }),
    collection("2026-10-08", [from(21, "7")]),
  ]
  const comments = [commentOn(3, "ada", "Last week's"), commentOn(4, "ada", 'Nice `helper`, and "tidy".\n\nCome by.')]

  const worksheet = formatForPlatforms(gradebookOf({ collections, comments })).get("moodle-4.csv") ?? ""
  const [heading, feedback] = parseCsv("", worksheet).map((cells) => cells.at(-1))

  expect(heading).toBe("Feedback comments")
  expect(feedback).toMatch(/7 of 10.*rule 1.*4a\.8.*Nice <code>helper<\/code>.*<p>Come by/s)
  expect(feedback).not.toMatch(/Last week|Project 3|<img|<a /)
})

test("a result for Classroom 50 has whole numbers, none above its maximum", () => {
  const required = { id: "3a.1", title: "", rules: [1], points: 1, passed: true }
  const { row } = gradeTests({ 3: [required, { ...required, id: "3b.1", isOptional: true }] })

  const names = ["CLASSROOM", "ASSIGNMENT", "ASSIGNMENT_TYPE", "OWNER", "SUBMISSION_TAG", "COMMIT_URL", "RELEASE_URL"]
  const identity = readIdentity(Object.fromEntries(names.map((name) => [name, name])))

  expect(toClassroom50(identity, row.projects, 20, new Date(1))).toMatchObject({
    schema: "classroom50/result/v1",
    review: "COMMIT_URL",
    datetime: "1970-01-01T00:00:00Z",
    score: 600,
    "max-score": 600,
    tests: [
      { "test-name": "Project 3 Planning", passed: true, score: 500, "max-score": 500 },
      { "test-name": "Project 3 Planning: bonus", score: 100, "max-score": 100 },
    ],
  })
})
