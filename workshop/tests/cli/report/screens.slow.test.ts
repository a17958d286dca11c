/** Pins what `workshop test` prints about made-up results. After rewording it, run `npm run regenerate`. */
import { describe, expect, test } from "vitest"
import { logStage } from "../../../course/stages.ts"
import { markCutShort, type Failure } from "../../../test-runner/suite/protocol.ts"
import { allFailing, notLoading, notWritten, wrongResult } from "../../helpers/made-up-suites.ts"
import { Student } from "../../helpers/student.ts"

const student = new Student()
const log = "projects/04-the-log/index.ts"

/** The lines above the list of tests. */
const headingOf = (screen: string): string => screen.slice(0, screen.indexOf("\n\n"))

/** The lines from the progress bar on, which say what to do next. */
const endOf = (screen: string): string => screen.slice(screen.search(/^[━─]/m))

/** The paragraph above the progress bar. */
const notesOf = (screen: string): string | undefined => screen.split("\n\n").at(-2)

describe("a whole run", () => {
  test("of the skeleton", async () => {
    expect(await student.fails("test 4", allFailing(logStage, notWritten("lastIndex")))).toMatchSnapshot()
  })

  test("with a wrong result, after a run that passed", async () => {
    await student.finish("04-the-log")
    const failure = { ...wrongResult, callTrace: { called: ["appendEntries"], events: [], acted: [], probes: [] } }
    const printed = { "4a.1": "elsewhere", "4c.1": "a line\nand another" }

    expect(
      await student.fails("test 4", { failing: { "4c.1": failure, "4d.1": wrongResult }, printed }),
    ).toMatchSnapshot()
  })

  test("of files that do not load", async () => {
    expect(await student.fails("test 4", notLoading(logStage, log))).toMatchSnapshot()
  })

  test("that passes, with optional work left", async () => {
    student.touch("projects/03-planning/node.ts")
    expect(await student.succeeds("test 3", { failing: { "3a.2": notWritten("describe") } })).toMatchSnapshot()
  })

  test("that has not reached its experiments", async () => {
    const screen = await student.fails("test 7", { failing: { "7a.1": wrongResult, "7d.8": wrongResult } })

    expect(screen).not.toMatch(/rule (16|20)/)
    expect(
      screen
        .split("\n\n")
        .filter((paragraph) => /^7[de] /.test(paragraph))
        .join("\n"),
    ).toMatchSnapshot()
  })

  test("whose first failure is an experiment's, which only a run of that test shows", async () => {
    const results = { failing: { "7d.8": wrongResult } }
    const screen = await student.fails("test 7", results)

    expect(screen).not.toMatch(/rule (16|20)/)
    expect(screen.slice(screen.indexOf("· Time for"))).toMatchSnapshot()
    expect(await student.fails("test 7d.8", results)).toContain("a test of rule 16")
  })

  test("that gives no reason for a later failure while an experiment is due", async () => {
    const later = { "4f.1": { ...wrongResult, summary: "an entry is lost" } }
    const withOrdinaryMistake = await student.fails("test 4", { failing: { "4d.1": wrongResult, ...later } })
    const withExperiment = await student.fails("test 4", { failing: { "4e.1": wrongResult, ...later } })

    expect(withOrdinaryMistake).toContain("an entry is lost")
    expect(withExperiment).not.toContain("an entry is lost")
  })

  test("with tests that were skipped or left undecided", async () => {
    const loop: Failure = { kind: "cpu-timeout", summary: "`lastIndex` did not return" }
    const skipped: Failure = { kind: "skipped", summary: "", isCutShort: true }
    const screen = await student.fails("test 4", {
      failing: { "4a.1": loop, "4a.2": markCutShort(loop), "4b.1": skipped },
    })

    expect(screen).toMatchSnapshot()
  })
})

test("a chapter's list explains only the earliest step, and an optional test waits until it is asked for", async () => {
  const failing = {
    "11e.2": { ...wrongResult, summary: "the reason in step 2" },
    "11e.3": { ...wrongResult, summary: "the reason in step 4" },
    "11e.4": { ...wrongResult, summary: "the optional reason" },
  }

  const chapter = await student.fails("test 11e", { failing })
  expect(chapter).toMatch(/✘ 11e\.2 [^]*step 2[^]*✘ 11e\.3 [^]*· 11e\.4 /)
  expect(chapter.match(/the (optional )?reason( in step \d)?/g)).toEqual(["the reason in step 2"])
  expect(endOf(chapter)).toMatchSnapshot()

  const asked = await student.succeeds("test 11e.1 --test 11e.4", { failing })
  expect(asked).toMatch(/✘ 11e\.4 [^✘]*the optional reason/)
})

describe("the notes below a failure", () => {
  const failing = { "1b.1": wrongResult, "1b.2": wrongResult }

  test("on tests that pass alone", async () => {
    student.write("projects/01-kv-server/server.ts", "let state = 0\nexport const startServer = () => state++\n")
    expect(notesOf(await student.fails("test 1b", { failing, passingAlone: ["1b.1", "1b.2"] }))).toMatchSnapshot()
  })

  test("on a test that passes without the student's earlier project", async () => {
    student.solve("04-the-log")
    const screen = await student.fails("test 5a", { failing: { "5a.1": wrongResult }, passingOnReference: ["5a.1"] })

    expect(screen).toContain("npx workshop blame 5")
    expect(`${notesOf(screen)}\n${endOf(screen)}`).toMatchSnapshot()
  })

  test("do not mention an earlier project that makes no difference", async () => {
    student.solve("04-the-log")
    expect(await student.fails("test 5a", { failing: { "5a.1": wrongResult } })).not.toContain("npx workshop blame")
  })
})

describe("what comes next", () => {
  test("after a group has passed", async () => {
    expect(endOf(await student.succeeds("test 4a"))).toMatchSnapshot()
  })

  test("after the group before an experiment has passed", async () => {
    expect(endOf(await student.succeeds("test 4d"))).toMatchSnapshot()
  })

  test("if a group fails only in a later step, unless the student names the test", async () => {
    const failing = { "10d.3": wrongResult }

    const ofGroup = endOf(await student.fails("test 10d", { failing }))
    expect(ofGroup).toContain("10a.1")
    expect(ofGroup).toMatchSnapshot()

    expect(endOf(await student.fails("test 10d.3", { failing }))).toContain("projects/10-the-system/machine.ts")
  })

  test("if only a group's optional tests fail", async () => {
    expect(
      endOf(await student.succeeds("test 10d", { failing: { "10d.2": notWritten("toRequest") } })),
    ).toMatchSnapshot()
  })

  test("if an earlier project lacks code", async () => {
    const failing = { "5a.1": { ...notWritten("lastIndex"), project: 4 } }
    expect(endOf(await student.fails("test 5a", { failing }))).toMatchSnapshot()
  })

  test("if the lab can show the failure", async () => {
    const failing = { "7a.1": { ...wrongResult, hasRun: true } }
    expect(endOf(await student.fails("test 7a.1 --on reference --seed 3", { failing }))).toMatchSnapshot()
  })

  test("after project 4", async () => {
    expect(endOf(await student.finish("04-the-log"))).toMatchSnapshot()
  })

  test("after project 7, and after its server", async () => {
    student.touch("projects/07-leader-election/index.ts")

    expect(
      endOf(await student.succeeds("test 7", { failing: { "7j.1": notWritten("startServer") } })),
    ).toMatchSnapshot()
    expect(endOf(await student.succeeds("test 7j"))).toMatchSnapshot()
  })

  test("after the last of Raft's projects", async () => {
    for (const name of ["04-the-log", "05-log-replication", "06-consensus"]) await student.finish(name)

    expect(endOf(await student.finish("07-leader-election"))).toMatchSnapshot()
  })

  test("after project 10", async () => {
    expect(endOf(await student.finish("10-the-system"))).toMatchSnapshot()
  })
})

describe("the heading says whose code runs", () => {
  const headingFor = async (command: string): Promise<string> => headingOf(await student.succeeds(command))

  test("if earlier projects are not begun, or not done", async () => {
    student.touch(log)
    expect(await headingFor("test 7a")).toMatchSnapshot()
    expect(await headingFor("test 7a --on reference")).toMatchSnapshot()
  })

  test("if an earlier project was edited after it had passed", async () => {
    await student.finish("04-the-log")
    student.touch(log)
    expect(await headingFor("test 5a")).toMatchSnapshot()
  })

  test("if a function is begun but not finished, and names no untouched one in the same file", async () => {
    student.fillStub(log, "termAt", "index < 0 ? null : $&")
    student.fillStub(log, "lastTerm", "0")
    const heading = await headingFor("test 5a")

    expect(heading.match(/`\w+`/g)).toEqual(["`termAt`"])
    expect(heading).toMatchSnapshot()
  })

  test("if two chapters are begun", async () => {
    student.fillStub("projects/11-the-rest-of-raft/reads.ts", "leaseFor", "0")
    student.edit("projects/11-the-rest-of-raft/membership.ts", /notImplemented\(.*\)/, "undefined")
    expect(await headingFor("test 11e")).toMatchSnapshot()
  })
})

describe("type errors", () => {
  const harmless = { file: log, line: 1, code: "TS2322", message: "Type 'number' is not assignable to type 'string'." }
  const relevant = { file: log, line: 2, code: "TS2304", message: "Cannot find name 'okay'." }

  test("take one line, unless they are asked for", async () => {
    expect(notesOf(await student.succeeds("test 4a", { typeProblems: [harmless] }))).toMatchSnapshot()
    expect(notesOf(await student.succeeds("test 4a --types", { typeProblems: [harmless] }))).toMatchSnapshot()
  })

  test("are shown if they may explain the failure", async () => {
    const failing = { "4a.1": { kind: "threw", summary: "ReferenceError: okay is not defined" } } as const
    const notes = notesOf(await student.fails("test 4a", { failing, typeProblems: [harmless, relevant] }))

    expect(notes).toContain(relevant.message)
    expect(notes).not.toContain(harmless.message)
    expect(notes).toMatchSnapshot()
  })
})
