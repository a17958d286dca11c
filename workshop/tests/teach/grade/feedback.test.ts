/** Tests what `grade` selects for a student's feedback, on made-up test results. `screens.test.ts` has its wording. */
import { join } from "node:path"
import MarkdownIt from "markdown-it"
import { expect, test } from "vitest"
import { formatFeedback } from "../../../teach/grade/out/feedback.ts"
import { crashesIn, obstaclesIn } from "../../../teach/grade/out/statistics.ts"
import { listUpload } from "../../../teach/grade/collect/upload.ts"
import { toTestRecords } from "../../../teach/grade/run/test-records.ts"
import { parseStage, stages } from "../../../course/stages.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { defaultTestOptions, type Failure } from "../../../test-runner/suite/protocol.ts"
import { formatLocation, type Location } from "../../../lib/location.ts"
import { gradeTests } from "../../helpers/course.ts"
import type { TestRecord } from "../../../teach/grade/facts/test-record.ts"

interface FailedTest {
  readonly id: string
  readonly rule: number
  readonly failure: Failure
}

type ProjectResult = readonly [project: number, tests: readonly TestRecord[]]

function resultOf(n: number, ...failed: readonly FailedTest[]): ProjectResult {
  const stage = parseStage(String(n))
  const title = "a long title ".repeat(20)

  const outcomes = failed.map(({ id, rule, failure }) => ({
    ...defaultTestOptions,
    id,
    title,
    group: "",
    rules: [rule],
    failure,
  }))

  return [n, toTestRecords(stage, outcomes)]
}

function feedbackOn(...results: readonly ProjectResult[]): string {
  const { gradebook, row } = gradeTests(Object.fromEntries(results))
  return formatFeedback(gradebook, row)
}

/** The start of the feedback, which names the first thing to fix in each project. */
const overviewIn = (feedback: string): string => feedback.split("\n## ")[0] ?? ""

const wrong = (summary: string): Failure => ({ kind: "wrong-result", summary })
const threw = (summary: string, location: Location): Failure => ({
  kind: "threw",
  summary,
  at: formatLocation(location),
  location,
  thrownAt: location,
})

test.each([4, 7, 11])("feedback on %i projects begins with one screen that has a rule for each", (size) => {
  const screenRows = 24
  const results = stages.slice(0, size).map(({ n }) => resultOf(n, { id: `${n}a.1`, rule: 1, failure: wrong("no") }))

  const overview = overviewIn(feedbackOn(...results))
  const screen = overview.split("\n").slice(0, screenRows).join("\n")

  expect(screen.match(/\brule 1\b/g)).toHaveLength(size)
  expect(screen).not.toMatch(/.{81}/)
})

test("the first thing to fix is the first on the spec's page, and a broken rule is reported once", () => {
  const feedback = feedbackOn(
    resultOf(
      4,
      { id: "4a.1", rule: 15, failure: wrong("Details a") },
      { id: "4e.1", rule: 11, failure: wrong("Details b") },
      { id: "4e.3", rule: 11, failure: wrong("Details c") },
    ),
  )

  expect(overviewIn(feedback)).toMatch(/rule 11\b[^]*4e\.1/)
  expect(feedback.match(/Details ./g)).toEqual(["Details b"])
  expect(feedback).toMatch(/Details b[^]*4e\.3[^]*- 4a\.1 \(rule 15\)/)
})

test("a result from an earlier release may cite a rule that has been removed", () => {
  const feedback = feedbackOn(resultOf(4, { id: "4f.3", rule: 17, failure: wrong("no") }))

  expect(overviewIn(feedback)).toMatch(/rule 17[^(]*4f\.3/)
})

test("each line that throws is reported once, whatever the rule or the project", () => {
  const one = { file: "projects/04-the-log/index.ts", line: 7 }
  const other = { file: "projects/04-the-log/index.ts", line: 9 }
  const calledFromProject5 = {
    ...threw("Details d", { file: "projects/05-log-replication/index.ts", line: 3 }),
    thrownAt: one,
  }

  const feedback = feedbackOn(
    resultOf(
      4,
      { id: "4a.1", rule: 1, failure: threw("Details a", one) },
      { id: "4a.2", rule: 1, failure: threw("Details b", other) },
      { id: "4e.1", rule: 14, failure: threw("Details c", one) },
    ),
    resultOf(5, { id: "5a.1", rule: 1, failure: calledFromProject5 }),
  )

  const details = feedback.replace(overviewIn(feedback), "")
  expect(details.match(/Details ./g)).toEqual(["Details a", "Details b"])
})

test.each(["threw", "cpu-timeout"] as const)("code that fails with %s is told its line, and not a rule", (kind) => {
  const location = { file: "projects/07-leader-election/index.ts", line: 76 }
  const failure = { ...threw("Details", location), kind }
  const [, tests] = resultOf(7, { id: "7a.5", rule: 3, failure })

  const { gradebook, row } = gradeTests({ 7: tests })
  const overview = overviewIn(formatFeedback(gradebook, row))

  expect(overview).toContain(`${formatLocation(location)}: Details`)
  expect(overview).not.toContain("rule 3")
  expect(gradebook.projects.flatMap((project) => crashesIn(gradebook, project))).toHaveLength(1)
  expect(gradebook.projects.flatMap((project) => obstaclesIn(gradebook, project))).toEqual([])
})

test("a headline is not cut, however many rules keep the score capped", () => {
  const failed = [1, 5, 8, 14, 16, 17].map((rule, i) => ({
    id: `7i.${i + 1}`,
    rule,
    failure: { kind: "not-written", summary: "" } as const,
  }))
  const passed = { id: "7a.1", title: "", rules: [1], points: 100, passed: true }

  const overview = overviewIn(feedbackOn([7, [passed, ...resultOf(7, ...failed)[1]]]))

  expect(overview.replaceAll(/\s+/g, " ")).toContain("(rules 1, 5, 8, 14, 16 and 17).")
})

test("feedback has none of the instructor's paths", () => {
  const failure = wrong(`open ${courseRoot}/.workshop/trees/subject-1a-2/projects/a.ts`)
  const [, tests] = resultOf(4, { id: "4a.1", rule: 1, failure })
  const remarks = listUpload(join(courseRoot, "nobody")).unreadable.map(({ reason }) => reason)

  const { gradebook, row } = gradeTests({ 4: tests }, "", { remarks })
  const feedback = formatFeedback(gradebook, row)

  expect(feedback).toMatch(/ENOENT[^]*open projects\/a.ts/)
  expect(feedback).not.toContain(courseRoot)
})

test("a submission's message becomes neither HTML nor a link, wherever a line ends", () => {
  const markdown = new MarkdownIt({ html: true })

  for (let length = 40; length < 80; length++) {
    const summary = `${"a".repeat(length)}<img/src=x><b>[a](https://example.com)`
    const feedback = feedbackOn(resultOf(4, { id: "4a.1", rule: 1, failure: { kind: "load", summary } }))
    expect(markdown.render(feedback)).not.toMatch(/<(img|b>|a )/)
  }
})

test("files that do not load are not blamed on a rule", () => {
  const failure: Failure = { kind: "load", summary: "your files do not load: boom" }
  const feedback = feedbackOn(resultOf(4, { id: "4a.1", rule: 1, failure }))

  expect(overviewIn(feedback)).toContain(failure.summary)
  expect(feedback).not.toMatch(/rule 1/i)
})
