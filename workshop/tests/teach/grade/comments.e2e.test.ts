/** Tests that each of the instructor's comments reaches its student, and nobody else. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { decisionsIn } from "../../../teach/grade/publish.ts"
import { CourseFolder, workPassing } from "../../helpers/course-folder.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { expectSuccess, expectUsageError } from "../../helpers/run-here.ts"

const roster = "name,id,email\nAda Quill,1,ada@example.edu\nWei Li,2,wei@example.edu\nWei Li,3,li@example.edu\n"

async function gradedCourse(): Promise<CourseFolder> {
  const course = new CourseFolder("", { "roster.csv": roster })
  await course.collect(makeFolder({ "1/index.ts": workPassing(7), "2/index.ts": workPassing(10) }))
  return course
}

test("a comment is in its student's feedback after every run, and changes no score", async () => {
  const course = await gradedCourse()
  const scores = course.scores()
  expect(existsSync(join(course.path, "comments/04-the-log"))).toBe(true)

  course.write("comments/04-the-log/ada@example.edu.md", "Nice helper.\r\n")
  course.write("comments/04-the-log/Ada Quill (1).md", "From the assistant.")
  course.write("comments/04-the-log/3.md", "We missed you.")
  course.write("comments/04-the-log/.3.md.swp", "an editor's file")
  await course.collect(makeFolder({ "1/index.ts": workPassing(6) }))

  const feedbackOf = (name: string): string => course.read(`out/students/${name}/feedback.md`)
  expect(feedbackOf("Ada Quill (1)")).toMatch(/> From the assistant\.\n>\n> Nice helper\.\n/)
  expect(feedbackOf("Wei Li (3)")).toContain("We missed you.")
  expect(feedbackOf("Wei Li (2)")).not.toMatch(/comment|Nice|missed/)
  expect(course.scores()).toEqual(scores)
})

test.each([
  ["comments/04-the-log/adda.md", /adda\.md: nobody/],
  ["comments/04-the-log/Wei Li.md", /Wei Li\.md: .*\(2\).*\(3\)/],
  ["comments/04-the-log/ada.txt", /ada\.txt: .*04-the-log/],
  ["comments/ada.md", /ada\.md: .*04-the-log/],
  ["comments/05-log-replication/ada.md", /ada\.md: project 5/],
])("%s is reported, since it would reach no student or the wrong one", async (file, problem) => {
  const course = await gradedCourse()
  course.write(file, "Nice helper.")

  await expectUsageError(course.command(), problem)
})

test("a comment for somebody who is now ignored does no harm", async () => {
  const course = await gradedCourse()
  course.write("comments/04-the-log/1.md", "Nice helper.")
  course.write("roster.csv", roster.replace(/Ada.*\n/, ""))
  course.configure('ignored: ["1"]')

  await expectSuccess(course.command(), "grades.csv")
})

test("--watch notices a new comment", async () => {
  const course = await gradedCourse()
  const before = decisionsIn(course.path)
  course.write("comments/04-the-log/ada.md", "Nice helper.")

  expect(decisionsIn(course.path)).not.toBe(before)
})
