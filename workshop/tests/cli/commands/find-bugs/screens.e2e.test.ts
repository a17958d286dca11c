/** Pins what `search`, `exhaust`, `simulate` and `hunt` print. After rewording it, run `npm run regenerate`. */
import { describe, expect, test, vi } from "vitest"
import { LightClone } from "../../../helpers/clone.ts"
import { studentFile } from "../../../helpers/student-work.ts"
import { screen } from "../../../helpers/text.ts"

const clone = new LightClone()
const election = "projects/07-leader-election/index.ts"

/** Checks a command's exit code, and returns what it prints. */
async function screenOf(command: string, exitCode: number): Promise<string> {
  vi.spyOn(performance, "now").mockReturnValue(0) // so that no duration or rate depends on the machine
  const { code, out, err } = await clone.workshop(...command.split(" "))

  expect(code, out + err).toBe(exitCode)
  return screen(out + err)
}

const succeeds = (command: string) => screenOf(command, 0)
const fails = (command: string) => screenOf(command, 1)
const isRefused = (command: string) => screenOf(command, 2)

const headingOf = (text: string): string => text.slice(0, text.indexOf("\n\n"))
const endOf = (text: string): string => text.slice(text.lastIndexOf("\n\n") + 2)

describe("a verdict", () => {
  test("of a search that finds a safety violation", async () => {
    expect(await fails("search --bug vote-twice")).toMatchSnapshot()
  })

  test("of a search that finds only a broken invariant", async () => {
    const text = await fails("search --schedules 3 --bug rep-repeated-command")
    expect(text.split("\n\n", 2).join("\n\n")).toMatchSnapshot()
  })

  test("of a search that has tried too little", async () => {
    expect(await fails("search --schedules 20 --bug silent-to-the-past")).toMatchSnapshot()
  })

  test("of a search that finds nothing", async () => {
    expect(await succeeds("search --schedules 200 --bug silent-to-the-past")).toMatchSnapshot()
  })

  test("of a search in which a half-written project commits nothing", async () => {
    clone.copyStudentWork("05-log-replication")
    clone.edit("projects/05-log-replication/index.ts", "onAppendReply,", "() => undefined,")
    expect(await fails("search --schedules 200")).toMatchSnapshot()
  })

  test("of a search that keeps going", async () => {
    expect(endOf(await fails("search --keep-going --schedules 20 --bug vote-twice"))).toMatchSnapshot()
  })

  test("of model checking", async () => {
    expect(await succeeds("exhaust --subject reference --servers 2 --terms 1 --entries 1")).toMatchSnapshot()
  })

  test("of a simulation", async () => {
    expect(await succeeds("simulate --bug vote-not-saved --servers 3 --seconds 2 --faults none")).toMatchSnapshot()
  })

  test("of a hunt that is won", async () => {
    clone.solve("09-simulation")
    expect(endOf(await succeeds("hunt A"))).toMatchSnapshot()
  })
})

describe("the heading says whose code runs", () => {
  test("if some of it is not written", async () => {
    clone.copyStudentWork("04-the-log")

    expect(headingOf(await succeeds("search --seed 1 --schedules 1"))).toMatchSnapshot()
    expect(endOf(await isRefused("search --on mine"))).toMatchSnapshot()
  })

  test("if a student has skipped Raft, and turns their tools on the reference", async () => {
    clone.write("projects/09-simulation/clock.ts", studentFile("projects/09-simulation/clock.ts"))

    expect(headingOf(await succeeds("simulate --seconds 2 --faults none --tools mine"))).toMatchSnapshot()
    expect(await fails("simulate --subject mine")).toMatchSnapshot()
    expect(await fails("cluster")).toMatchSnapshot()
  })
})

describe("no tool gives a verdict", () => {
  test("if the reference solution would replace a feature that is begun", async () => {
    clone.edit(
      election,
      /RequestVote: .* => undefined/,
      "RequestVote: (node, { from }) => ({ set: { votedFor: from } })",
    )
    const refusal = await fails("search")

    expect(refusal).toContain("`election`")
    expect(refusal).toMatchSnapshot()
    for (const command of ["simulate", "exhaust", "search --subject n1=mine,n2=reference"]) {
      expect(await fails(command)).toBe(refusal)
    }
  })

  test("if a stub has become a call into another file", async () => {
    const index = "projects/05-log-replication/index.ts"
    clone.fillStub(index, "step (AppendEntries)", "follow(node, message)")
    clone.edit(index, /^/, 'import { follow } from "./follower.ts"\n')
    clone.write("projects/05-log-replication/follower.ts", "export const follow = () => undefined")

    expect(await fails("search")).toContain("`replication`")
  })

  test("if the reference's feature would call its own copy of a finished function", async () => {
    clone.fillStub(election, "campaign", "{}")
    expect(await fails("search")).toMatchSnapshot()
  })

  test("if it would run none of the student's functions", async () => {
    clone.fillStub("projects/03-planning/node.ts", "describe", "node.id")

    expect(await fails("search")).toMatchSnapshot()
    expect(await fails("search --subject reference --tools mine")).toMatchSnapshot()
  })
})

describe("a step that breaks the contract", () => {
  const onVoteRequest = "    RequestVote(node, req) {\n"
  const throwOnce = "if ((campaign.calls = (campaign.calls ?? 0) + 1) === 30) throw new Error()"

  test.for([
    { mistake: "mutates its input", command: "exhaust", find: onVoteRequest, code: "$&node.votedFor = null\n" },
    { mistake: "is not deterministic", command: "search", find: onVoteRequest, code: `$&${throwOnce}\n` },
    { mistake: "returns no state", command: "simulate", find: /compose\(election.*/, code: "() => null" },
  ])("$mistake", async ({ command, find, code }) => {
    clone.copyStudentWork("07-leader-election")
    clone.edit(election, find, code)

    const paragraphs = (await fails(`${command} --on reference`)).split("\n\n")
    expect(paragraphs.findLast((text) => text.includes("`step`")) ?? expect.fail()).toMatchSnapshot()
  })

  test("has a syntax error", async () => {
    clone.write(election, "export const = 1")
    expect(await isRefused("search --on reference")).toMatchSnapshot()
  })
})
