/** Tests what a run of `exam mark` adds to the course, when assistants have copies of the exam's folder. */
import { expect, test } from "vitest"
import { changesSince } from "../../../teach/exam/marking.ts"
import type { MarkedPaper } from "../../../teach/grade/facts/facts.ts"
import { person } from "../../helpers/course.ts"

const paper = (name: string, points: MarkedPaper["points"]): MarkedPaper => ({ author: person(name), points })
const first = [paper("ada", 24), paper("ben", 20)]

test("a correction in an old copy does not undo a colleague's", () => {
  const inCourse = [...first, paper("ada", 26)]
  expect(changesSince(first, [paper("ada", 24), paper("ben", 21)], inCourse)).toEqual([paper("ben", 21)])
})

test("a correction can be taken back, and so can a paper", () => {
  const corrected = [paper("ada", 26), paper("ben", 20)]
  const changes = changesSince(corrected, [paper("ada", 24)], [...first, ...corrected])
  expect(changes).toEqual([paper("ada", 24), paper("ben", "withdrawn")])
})

test("a course that has not seen the last run gets all papers", () => {
  expect(changesSince(first, first, [])).toEqual(first)
})
