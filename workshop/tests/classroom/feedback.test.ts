import { join } from "node:path"
import { expect, test } from "vitest"
import { formatFeedback, formatOverview } from "../../classroom/grade/feedback.ts"
import { markOf, readScheme } from "../../classroom/grade/marks.ts"
import { readSubmission } from "../../classroom/grade/read-submission.ts"
import { toCheckRecords, type StageResult, type StudentRecord } from "../../classroom/grade/record.ts"
import { forStudent } from "../../classroom/grade/secrets.ts"
import { parseStage, stages } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { usualOptions, type Failure } from "../../suite/protocol.ts"

type Failed = readonly [id: string, rule: number, failure: Failure]

function resultOf(n: number, ...failed: readonly Failed[]): StageResult {
  const stage = parseStage(String(n))
  const title = "a long title ".repeat(20)

  const checks = toCheckRecords(
    stage,
    failed.map(([id, rule, failure]) => ({ ...usualOptions, id, title, group: "", rules: [rule], failure })),
  )

  return { stage: n, key: "", commit: null, checks, ...markOf(stage, checks, null, readScheme()) }
}

const ada = { student: "ada", id: null, email: null, place: "ada", commit: null, submitted: null, remarks: [] }
const studentWith = (...stages: StageResult[]): StudentRecord => ({ ...ada, stages })
const wrong = (summary: string): Failure => ({ kind: "broken", summary })
const threw = (summary: string, at: string): Failure => ({ kind: "threw", summary, at, place: at, thrownAt: at })

test.each([4, 7, 11])("feedback on %i projects begins with one screen that has a rule for each", (size) => {
  const student = studentWith(...stages.slice(0, size).map(({ n }) => resultOf(n, [`${n}a.1`, 1, wrong("no")])))
  const screen = formatFeedback(student).split("\n").slice(0, 24).join("\n").split("\n## ")[0] ?? ""

  expect(screen.match(/: rule 1 \(/g)).toHaveLength(size)
  expect(screen).not.toMatch(/.{81}/)
})

test("the first thing to mend is the first on the spec's page, and a broken rule is told once", () => {
  const student = studentWith(
    resultOf(4, ["4a.1", 17, wrong("STORY a")], ["4d.3", 14, wrong("STORY b")], ["4d.5", 14, wrong("STORY c")]),
  )

  expect(formatOverview(student)).toContain("Mend first: rule 14 (Only a conflict removes entries). Check 4d.3")
  expect(formatFeedback(student).match(/STORY ./g)).toEqual(["STORY b"])
  expect(formatFeedback(student)).toMatch(/same reason: 4d.5[^]*- 4a.1 \(rule 17\)/)
})

test("each line that throws is told once, whatever the rule or the project", () => {
  const one = "projects/04-the-log/index.ts:7"
  const other = "projects/04-the-log/index.ts:9"

  const student = studentWith(
    resultOf(
      4,
      ["4a.1", 1, threw("STORY a", one)],
      ["4a.2", 1, threw("STORY b", other)],
      ["4d.3", 14, threw("STORY c", one)],
    ),
    resultOf(5, ["5a.1", 1, { ...threw("STORY d", "projects/05-log-replication/index.ts:3"), thrownAt: one }]),
  )

  expect(formatFeedback(student).match(/STORY ./g)).toEqual(["STORY a", "STORY b"])
})

test("feedback has none of the instructor's paths", () => {
  const failed = { stage: 5, worth: 10, notGraded: `the grader failed: ${root}`, needsTrust: false }
  const student = studentWith(
    resultOf(4, ["4a.1", 1, wrong(`open ${root}/.workshop/trees/subject-1a-2/projects/a.ts`)]),
    failed,
  )

  const { remarks } = readSubmission({ folder: join(root, "nobody") }, stages)
  const feedback = formatFeedback(forStudent({ ...student, remarks }))

  expect(feedback).toMatch(/ENOENT[^]*open projects\/a.ts/)
  expect(feedback).not.toContain(root)
})
