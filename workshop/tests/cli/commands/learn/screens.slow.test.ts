/** Pins what the overview, `start`, `hint`, `blame`, `reset` and `diff` print. `test` is in `cli/report/`. */
import { describe, expect, test } from "vitest"
import { formatExperiment } from "../../../../cli/commands/learn/spoilers.ts"
import { formatFirstStep } from "../../../../cli/commands/learn/start.ts"
import { logStage, stages } from "../../../../course/stages.ts"
import { allFailing, notLoading, notWritten, wrongResult } from "../../../helpers/made-up-suites.ts"
import { makeRule } from "../../../helpers/outcomes.ts"
import { Student } from "../../../helpers/student.ts"
import { screen } from "../../../helpers/text.ts"

const student = new Student()
const log = "projects/04-the-log/index.ts"

/** A project's first step is a passage of its page, which may change without any change to a screen. */
function withoutFirstStep(text: string): string {
  const firstStep = stages.map((stage) => screen(formatFirstStep(stage))).find((step) => text.includes(step))
  return firstStep === undefined ? text : text.replace(firstStep, "(the page's first step)")
}

/** The overview without the projects that are not begun, and without the suggestions at its end. */
async function progressAndNextStep(): Promise<string> {
  const [, rows = "", ...rest] = withoutFirstStep(await student.overview()).split("\n\n")
  const begun = rows.split("\n").filter((row) => !row.startsWith("·"))
  return [begun.join("\n"), ...rest.slice(0, -1)].join("\n\n")
}

describe("the overview", () => {
  test("of a new student, which fits 80 columns", async () => {
    const overview = await student.overview()

    expect(overview).not.toMatch(/.{81}/)
    expect(withoutFirstStep(overview)).toMatchSnapshot()
  })

  test("of work that is not tested, on its second day", async () => {
    student.touch("projects/06-consensus/service.ts")
    expect(await student.overview()).toMatchSnapshot()
  })

  test("after a failure, and then an edit", async () => {
    student.touch(log)
    await student.fails("test 4", allFailing(logStage, notWritten("lastIndex")))
    expect(await progressAndNextStep()).toMatchSnapshot()

    student.touch(log)
    expect(await progressAndNextStep()).toMatchSnapshot()
  })

  test("after a group has passed, and then a syntax error", async () => {
    student.touch(log)
    await student.succeeds("test 4a")
    expect(await progressAndNextStep()).toMatchSnapshot()

    student.touch(log)
    await student.fails("test 4a", notLoading(logStage, log))
    expect(await progressAndNextStep()).toMatchSnapshot()
  })

  test("at an experiment, which it does not give away", async () => {
    student.touch(log)
    await student.fails("test 4", { failing: { "4e.1": wrongResult } })
    const overview = await progressAndNextStep()

    expect(overview).not.toContain("a test of rule 11")
    expect(overview).toMatchSnapshot()
  })

  test("after a project that was built on the reference", async () => {
    student.solve("04-the-log")
    await student.succeeds("test 4 --on reference")
    expect(withoutFirstStep(await student.overview())).toMatchSnapshot()
  })

  test("at the end of the course", async () => {
    await student.finish("11-the-rest-of-raft")
    expect(await student.overview()).toMatchSnapshot()
  })
})

describe("start", () => {
  const withoutCounts = (text: string): string => withoutFirstStep(text).replace(/\d+ (rules|hints)/g, "N $1")

  test("of a later project", async () => {
    expect(withoutCounts(await student.succeeds("start 10"))).toMatchSnapshot()
  })

  test("in another language, which cannot skip a project", async () => {
    expect(withoutCounts(await student.succeeds("start 6 --language python"))).toMatchSnapshot()
  })

  test("of a project that needs the roll call", async () => {
    const [, preparation] = (await student.succeeds("start 5")).split("\n\n")
    expect(preparation).toMatchSnapshot()
  })
})

describe("hint", () => {
  /** Leaves out the hint's own title and text, and the number of hints, which come from `HINTS.md`. */
  async function frameOf(command: string): Promise<string> {
    const [, title = "", ...rest] = (await student.succeeds(command)).split("\n\n")
    return `${title.replace(/^.*(\(hint \d+ of )\d+/, "$1N")}\n${rest.at(-1)}`
  }

  test("without a failure", async () => {
    expect(await frameOf("hint 4")).toMatchSnapshot()
  })

  test("for a failure, after an edit", async () => {
    await student.fails("test 4", { failing: { "4a.1": wrongResult } })
    student.touch(log)
    expect(await frameOf("hint 4")).toMatchSnapshot()
  })

  test("if there is none for the rule, or the failure is about no rule", async () => {
    await student.fails("test 3a.2", { failing: { "3a.2": wrongResult } })
    expect(await student.succeeds("hint 3")).toMatchSnapshot()

    await student.fails("test 4a.1", { failing: { "4a.1": { ...wrongResult, rules: [] } } })
    expect(await student.succeeds("hint 4")).toMatchSnapshot()
  })

  test("if the files do not load", async () => {
    await student.fails("test 4", notLoading(logStage, log))
    expect(await student.succeeds("hint 4")).toMatchSnapshot()
  })
})

test("--watch hides the failure of an experiment", () => {
  expect(screen(formatExperiment({ ...makeRule(1), experimentLine: 7 }))).toMatchSnapshot()
})

describe("blame", () => {
  /** The failure in the middle is pinned with `test`. */
  const withoutFailure = (text: string): string => text.replace(/^✘ [^]*?\n\n/m, "(the failure)\n\n")
  const dependsOn4 = { failing: { "5a.1": wrongResult }, passingOnReference: ["5a.1"] }

  test("if everything passes", async () => {
    student.solve("04-the-log")
    expect(await student.succeeds("blame 5")).toMatchSnapshot()
  })

  test("does not clear an earlier project if the reference solution has replaced a function that is begun", async () => {
    student.fillStub(log, "termAt", "index < 0 ? null : $&")
    const verdict = await student.fails("blame 5")

    expect(verdict).toContain("`termAt`")
    expect(verdict).toMatchSnapshot()
  })

  test("if the test fails on the reference solutions too", async () => {
    student.solve("04-the-log")
    expect(withoutFailure(await student.fails("blame 5", { failing: dependsOn4.failing }))).toMatchSnapshot()
  })

  test("if an earlier project fails its own suite", async () => {
    student.solve("04-the-log")
    const verdict = await student.fails("blame 5", {
      ...dependsOn4,
      failing: { "5a.1": wrongResult, "4b.1": wrongResult },
    })

    expect(verdict).toContain("npx workshop test 4")
    expect(withoutFailure(verdict)).toMatchSnapshot()
  })

  test("if an earlier project does not load", async () => {
    student.solve("04-the-log")
    const failing = { ...dependsOn4.failing, ...notLoading(logStage, log).failing }
    expect(withoutFailure(await student.fails("blame 5", { ...dependsOn4, failing }))).toMatchSnapshot()
  })

  test("if the earlier project's own suite misses the bug", async () => {
    student.solve("04-the-log")
    expect(await student.fails("blame 5", dependsOn4)).toMatchSnapshot()
  })
})

test("reset, and getting the work back", async () => {
  student.touch(log)
  const printed = await student.succeeds("reset 4 --yes")
  const [time = ""] = /(?<=--restore )\S+/.exec(printed) ?? []
  const unknown = await student.isRefused("reset 4 --restore yesterday")
  const restored = await student.succeeds(`reset 4 --restore ${time}`)

  const all = [printed, unknown, restored].join("\n").replaceAll(time, "TIME").replaceAll("\\", "/")
  expect(all.replace(/\S*(?=\.backups\/)/, "")).toMatchSnapshot()
})

test("diff at the end of a project", async () => {
  await student.finish("06-consensus")
  expect(await student.succeeds("diff 6")).toMatchSnapshot()
})

test.each(["diff 4", "solution 4", "reset 4"])("%s asks for confirmation", async (command) => {
  expect(await student.fails(command)).toMatchSnapshot()
})

test.each([
  "diff 4 wrold.ts",
  "diff 6z",
  "diff 6f.999",
  "diff 3g",
  "diff 6f --all",
  "hint 1a.99",
  "test projects/01-kv-server/kv.test.ts",
  "test projects/04-the-log/typo.ts",
  "test solutions/04-the-log/index.ts",
])("%s is refused", async (command) => {
  expect(await student.isRefused(command)).toMatchSnapshot()
})
