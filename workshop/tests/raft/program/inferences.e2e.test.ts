/**
 * Tests what `--program` infers from an adapter's replies (see workshop/raft/program/README.md). The replies are
 * scripted, since a search reaches these situations only rarely.
 */
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { loadTesting } from "../../../raft/loader/loader.ts"
import { openProgram, type ProgramChoice } from "../../../raft/program/index.ts"
import { choiceCommand } from "../../../raft/program/program-node.ts"
import type { Reply } from "../../../raft/program/protocol.ts"
import { loadProgram } from "../../../raft/scenes/load-raft.ts"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { pythonAdapter } from "./adapters.ts"
import { toExactProposal } from "../../../raft/scenes/scene-action.ts"
import { parseActions } from "../../../raft/scenes/notation.ts"

type Step = readonly [server: string, reply: Partial<Reply>]

function open(choice: ProgramChoice) {
  const program = openProgram(choice) ?? expect.fail()
  onTestFinished(() => program.close())
  return program
}

/** Opens a fake adapter that the test steers: it offers each step's reply as a choice, and gives the one chosen. */
function scriptedAdapter(steps: readonly Step[]) {
  const usual = {
    role: "follower",
    term: 0,
    log: [],
    commit: 0,
    choices: steps.map(([, reply]) => JSON.stringify(reply)),
  }

  const script = `
    const usual = ${JSON.stringify(usual)}
    require("readline").createInterface({ input: process.stdin }).on("line", (line) => {
      const request = JSON.parse(line)
      const chosen = JSON.parse(request.choice ?? "{}")
      console.log(JSON.stringify({ ...usual, ...chosen }))
    })`

  const folder = makeFolder({ "adapter.cjs": script })
  return open({ program: `"${process.execPath}" "${join(folder, "adapter.cjs")}"` })
}

const actionOf = ([server, reply]: Step) =>
  ({ type: "propose", server, command: choiceCommand(JSON.stringify(reply)) }) as const

const leads = (id: string, term: number): Step => [id, { role: "leader", term, log: [[term, null]] }]
const commits = (id: string, term: number): Step => [id, { term, log: [[term, null]], commit: 1 }]
const compacts = (id: string, term: number): Step => [id, { term, base: { index: 1 }, commit: 1 }]
const votes = (vote: string): Step => ["n1", { term: 2, vote }]
/** The titles below call a stale server "hidden": its current state cannot be seen. */
const goesStale: Step = ["n2", { stale: true }]
/** A leader must have a majority in its term, so n3 enters that term first. */
const wins = (id: string, term: number): readonly Step[] => [["n3", { term }], leads(id, term)]
const rivals = [...wins("n1", 1), ...wins("n2", 2)]

const cases: readonly { behaviour: string; property?: string; steps: readonly Step[] }[] = [
  {
    behaviour: "replaces, commits and compacts an entry",
    steps: [...rivals, compacts("n1", 2), commits("n2", 2)],
  },
  {
    behaviour: "also moves on to a term without a leader",
    steps: [...rivals, compacts("n1", 3)],
  },
  {
    behaviour: "compacts what a hidden leader may have sent",
    steps: [goesStale, compacts("n1", 2)],
  },
  {
    behaviour: "commits what a hidden follower may have",
    steps: [goesStale, ["n1", { role: "leader", term: 1, log: [[1, null]], commit: 1 }]],
  },
  {
    behaviour: "compacts what nobody can have sent",
    property: "A snapshot stands for",
    steps: [compacts("n1", 2)],
  },
  {
    behaviour: "restores what a hidden leader may have sent",
    steps: [goesStale, ["n1", { apply: [{ index: 1, commands: [] }] }]],
  },
  {
    behaviour: "learns of a commit before it replaces its entry",
    steps: [...rivals, commits("n3", 2), ["n1", { term: 2, log: [[1, null]], commit: 2 }]],
  },
  {
    behaviour: "moves its vote to the winner, in a later call",
    steps: [votes("n3"), leads("n2", 2), votes("n2")],
  },
  {
    behaviour: "moves its vote while the winner may be hidden",
    steps: [votes("n3"), goesStale, votes("n2")],
  },
  {
    behaviour: "moves its vote to a server that has not won",
    property: "A vote is never forgotten",
    steps: [votes("n3"), votes("n2")],
  },
]

for (const { behaviour, property, steps } of cases) {
  test(`a server that ${behaviour}`, async () => {
    const { raft, invariants } = scriptedAdapter(steps)
    const { explain, replay } = await loadTesting(referenceSource, invariants)
    const schedule = { servers: 3, actions: steps.map(actionOf) }

    const broken = replay(raft, schedule).violation?.property
    expect(broken).toEqual(property && expect.stringContaining(property))
    expect(explain(raft, schedule)).toMatchSnapshot()
  })
}

test("the lab forgets a commit that was taken back", async () => {
  const branches = [
    [...wins("n1", 1), commits("n3", 1)],
    [...rivals, compacts("n1", 2), commits("n2", 2)],
  ]
  const { replay } = await loadProgram(scriptedAdapter(branches.flat()))

  for (const steps of branches) {
    const { stepRecords } = replay({ servers: 3, actions: steps.map(actionOf).map(toExactProposal) })
    expect(stepRecords.map(({ broken }) => broken)).toEqual(steps.map(() => null))
  }
})

// Actions are in the notation of scenes: see `raft/scenes/notation.ts`.
test.for([
  { restriction: { duplicates: false }, before: "t1", action: "V12+" }, // delivers a copy of n1's RequestVote
  { restriction: { ordered: true }, before: "t1 t1 V12", action: "V12" }, // the older RequestVote after the newer
  { restriction: { restarts: false }, before: "t1", action: "c1" }, // n1 crashes and restarts
])("with $restriction, the lab replays only what can happen", async ({ restriction, before, action }, context) => {
  const program = pythonAdapter(context)
  const usual = await loadProgram(open({ program }))
  const restricted = await loadProgram(open({ program, ...restriction }))
  const request = { servers: 3, actions: parseActions(`${before} ${action}`) }

  expect(usual.replay(request).stepRecords.at(-1)?.possible).toBe(true)
  expect(restricted.replay(request).stepRecords.at(-1)?.possible).toBe(false)
})
