/** Tests where the overview and the hints lead a student, as they work through made-up suites. */
import { describe, expect, test } from "vitest"
import { hintsFor } from "../../../../course/page-order.ts"
import { specOf } from "../../../../course/spec.ts"
import { electionStage, fullStage, logStage, parseStage, planningStage } from "../../../../course/stages.ts"
import { findStoppingPoint } from "../../../../test-runner/diagnosis/stopping-point.ts"
import { canBuildOn, currentStage, isDone } from "../../../../test-runner/progress/progress.ts"
import { savedResult, saveWin, wonLevels } from "../../../../test-runner/progress/saved-results.ts"
import { notLoading, notWritten, wrongResult } from "../../../helpers/made-up-suites.ts"
import { Student } from "../../../helpers/student.ts"

const student = new Student()
const log = "projects/04-the-log/index.ts"
const memory = ".workshop/memory.json"

describe("the next project", () => {
  test("may be an earlier one that is unfinished, but not one that was skipped", async () => {
    student.touch("projects/11-the-rest-of-raft/backtracking.ts")
    expect(await student.succeeds("test 11b")).not.toMatch(/^!/m)
    expect(currentStage()).toBeUndefined()

    student.touch("projects/10-the-system/machine.ts")
    await student.succeeds("test 11b")
    expect(currentStage()?.n).toBe(10)
  })

  test("is never one that was finished ahead of its turn", async () => {
    await student.finish("07-leader-election")
    student.touch("projects/05-log-replication/index.ts")
    await student.fails("test 5", { failing: { "5b.1": wrongResult } })
    expect(isDone(electionStage)).toBe(true)
    expect(currentStage()?.n).toBe(5)

    expect(await student.finish("05-log-replication")).toContain("npx workshop start 6")
    expect(await student.finish("06-consensus")).toContain("npx workshop start 8")
  })
})

describe("a project that was chosen with start", () => {
  const server = "projects/01-kv-server/kv.ts"

  test.each(["start 4", "4"])("is the current one after `%s`, but nothing counts as skipped yet", async (command) => {
    student.touch(server)
    await student.succeeds(command)

    const overview = await student.overview()
    expect(overview).toMatch(/▶ +4 [^]*first step in project 4/)
    expect(overview).not.toMatch(/skipped|review/)
    expect(await student.succeeds("hint")).toContain("The log")
    expect(await student.fails("test", { failing: { "4a.1": notWritten("lastIndex") } })).toContain("4a.1")
  })

  test("gives way to the next edit in another project", async () => {
    await student.succeeds("start 9")
    student.touch(server)

    expect(currentStage()?.n).toBe(1)
  })

  test("gives way to the next project once it is written, and can be chosen again", async () => {
    await student.succeeds("start 4")
    await student.finish("04-the-log")
    expect(currentStage()?.n).toBe(5)

    await student.succeeds("start 4")
    expect(await student.overview()).toMatch(/▶ +4 [^]*Project 4 is done\. Next: npx workshop start 5/)
  })

  test("is not chosen if the command is refused", async () => {
    await student.isRefused("start 4 --language cobol")
    expect(currentStage()?.n).toBe(1)
  })

  test("ends the offer of a server of one's own", async () => {
    student.touch("projects/07-leader-election/index.ts")
    await student.succeeds("test 7", { failing: { "7j.1": notWritten("startServer") } })
    await student.succeeds("start 8")

    expect(await student.overview()).toContain("first step in project 8")

    await student.succeeds("start 7j")
    expect(await student.overview()).toMatch(/▶ +7 [^]*write your own server/)
  })
})

test("a reset leaves the current project as it was", async () => {
  student.touch("projects/01-kv-server/kv.ts")
  await student.succeeds("start 9")
  student.touch(log)

  await student.succeeds("reset 4 --yes")
  expect(currentStage()).toBe(logStage)

  await student.succeeds("reset 1 --yes")
  expect(currentStage()).toBe(logStage)
})

test("a way past the warm-up is offered until the warm-up is done, or a later project is begun", async () => {
  const offer = /warm-up\? +npx workshop start 4/

  await student.finish("01-kv-server")
  expect(await student.overview()).toMatch(offer)

  await student.finish("03-planning")
  expect(await student.overview()).not.toMatch(offer)

  await student.finish("04-the-log")
  student.touch("projects/02-traffic-light/controller.ts")
  expect(currentStage()?.n).toBe(2)
  expect(await student.overview()).not.toMatch(offer)
})

describe("a project is done", () => {
  test("only for the code that has passed", async () => {
    await student.finish("04-the-log")
    const passing = student.read(log)

    student.touch(log)
    await student.succeeds("test 4a")
    expect(isDone(logStage)).toBe(false)

    student.write(log, passing)
    expect(isDone(logStage)).toBe(true)
  })

  test("after one chapter, even while another is half written or does not load", async () => {
    const membership = "projects/11-the-rest-of-raft/membership.ts"
    student.touch("projects/11-the-rest-of-raft/snapshots.ts")
    await student.succeeds("test 11c")

    student.touch(membership)
    await student.fails("test 11d", { failing: { "11d.1": wrongResult } })
    expect(isDone(fullStage)).toBe(true)
    expect(await student.overview()).toMatch(/▶ 11 [^]*11d\.1[^]*npx workshop test 11d --watch/)

    await student.fails("test 11c", notLoading(fullStage, membership))
    expect(isDone(fullStage)).toBe(true)
    expect(findStoppingPoint(fullStage)).toMatchObject({ kind: "does not load", file: membership })
  })

  test("only with its required exercise, for which no later project waits", async () => {
    student.touch("projects/03-planning/node.ts")
    const screen = await student.fails("test 3", { failing: { "3b.1": wrongResult } })

    expect(screen).toContain("projects/03-planning/roll-call.ts")
    expect([isDone(planningStage), canBuildOn(planningStage)]).toEqual([false, true])

    await student.succeeds("test 3b")
    expect(isDone(planningStage)).toBe(true)
  })
})

test("the server is offered after project 7, and can be skipped, even if it is broken", async () => {
  const ownServer = "projects/07-leader-election/own-server.ts"
  const offers = async () => (await student.overview()).match(/npx workshop (start|test) \d\w*/g)
  student.touch("projects/07-leader-election/index.ts")

  await student.succeeds("test 7", { failing: { "7j.1": notWritten("startServer") } })
  expect(await offers()).toEqual(["npx workshop start 7j", "npx workshop start 8"])

  expect(await student.succeeds("start 7j")).toContain(ownServer)

  student.touch(ownServer)
  await student.fails("test 7j", notLoading(electionStage, ownServer))
  expect(isDone(electionStage)).toBe(true)
  expect(await offers()).toEqual(["npx workshop test 7j", "npx workshop start 8"])

  await student.succeeds("test 7j")
  expect(currentStage()?.n).toBe(8)
  expect(await offers()).not.toContain("npx workshop start 7j")
  expect(await student.overview()).not.toMatch(/last\s+changes/)
})

describe("the place where a student stopped", () => {
  test("loses its line after an edit", async () => {
    student.touch(log)
    await student.fails("test 4a", { failing: { "4a.1": notWritten("lastIndex") } })
    expect(await student.overview()).toContain(`${log}:N`)

    student.touch(log)
    expect(await student.overview()).not.toContain(`${log}:N`)
  })

  test("is not the last failure if they have turned to another chapter", async () => {
    const reads = "projects/11-the-rest-of-raft/reads.ts"
    student.touch("projects/11-the-rest-of-raft/backtracking.ts")
    await student.fails("test 11b", { failing: { "11b.1": wrongResult } })
    expect(findStoppingPoint(fullStage)).toMatchObject({ kind: "failed", group: "11b" })

    student.touch(reads)
    expect(findStoppingPoint(fullStage)).toMatchObject({ kind: "open", group: "11e", file: reads })
  })

  test("is found in stored results that lack the newer fields", () => {
    const result = {
      tests: [{ id: "4c.1", rules: [5], passed: false }],
      on: "mine",
      referenceProjects: [],
      shownFailure: { id: "4c.1", title: "a gap", rules: [5], doesNotLoad: false, location: `${log}:40` },
      fingerprint: "earlier",
      own: "earlier",
      passed: [],
    }
    student.write(memory, JSON.stringify({ results: { 4: result } }))
    student.touch(log)

    expect(findStoppingPoint(logStage)).toMatchObject({ kind: "failed", step: { numberedStep: "3" }, file: log })
  })
})

test("a test that was skipped no longer counts as passing", async () => {
  await student.finish("04-the-log")
  student.touch(log)
  const skipped = { kind: "skipped", summary: "", isCutShort: true } as const
  await student.fails("test 4", { failing: { "4a.1": wrongResult, "4f.1": skipped } })

  const notPassing = savedResult(logStage)?.tests.filter(({ passed }) => !passed)
  expect(notPassing?.map(({ id }) => id)).toEqual(["4a.1", "4f.1"])
})

test("saved results in an unknown format are ignored, and the levels that were won are kept", async () => {
  student.write(memory, JSON.stringify({ results: { 1: { passed: true } }, won: ["vote-often"] }))
  await student.succeeds("test 4a")

  expect(savedResult(parseStage("1"))).toBeUndefined()
  expect(savedResult(logStage)).toBeDefined()
  expect(wonLevels()).toEqual(["vote-often"])
})

test("a challenge is offered until it is won", async () => {
  expect(await student.finish("04-the-log")).toContain("late-post")

  saveWin("late-post")
  expect(await student.succeeds("test 4")).not.toContain("late-post")
})

describe("hints", () => {
  /** Returns the title of the hint that a command shows, in lower case. */
  async function titleShownBy(command: string): Promise<string | undefined> {
    const screen = (await student.succeeds(command)).toLowerCase()
    const titles = specOf(4).hints.map(({ title }) => title.toLowerCase())
    return titles.find((title) => screen.includes(`\n${title} (`))
  }

  const titlesFor = (id: string, rule: number): readonly string[] =>
    hintsFor(specOf(4), { id, rules: [rule] }).map(({ title }) => title.toLowerCase())

  test("come one at a time", async () => {
    const [first, second] = specOf(4).hints.map(({ title }) => title.toLowerCase())

    expect(await titleShownBy("hint 4")).toBe(first)
    expect(await titleShownBy("hint 4")).toBe(second)
  })

  test("are about the rule that has failed, or about the test that is named", async () => {
    await student.fails("test 4", { failing: { "4e.1": wrongResult } })

    expect(await titleShownBy(`hint ${log}`)).toBe(titlesFor("4e.1", 11)[0] ?? expect.fail())
    expect(await titleShownBy("hint 4c.1")).toBe(titlesFor("4c.1", 5)[0] ?? expect.fail())
  })

  test.each(["5f", "7j", "11c"])("for the group %s begin with its first step if no test has failed", async (group) => {
    const { rules, hints } = specOf(parseInt(group))
    const ofGroup = rules.filter((rule) => rule.group === group).map(({ number }) => number)
    const first = hints.find((hint) => hint.rules.some((number) => ofGroup.includes(number))) ?? expect.fail()

    expect((await student.succeeds(`hint ${group}`)).toLowerCase()).toContain(`\n${first.title.toLowerCase()} (`)
  })

  test("for a test's last step come first", () => {
    const hints = hintsFor(specOf(6), { id: "6h.2", rules: [3, 6] })
    const isForLastStep = hints.map(({ rules }) => rules.includes(6))

    expect(isForLastStep.indexOf(false)).toBe(isForLastStep.lastIndexOf(true) + 1)
    expect(new Set(isForLastStep).size).toBe(2)
  })
})
