import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { linkTesting } from "../../../raft/link/link.ts"
import { openProgram, type ProgramChoice } from "../../../raft/program/index.ts"
import { choiceCommand } from "../../../raft/program/program-node.ts"
import type { Reply } from "../../../raft/program/protocol.ts"
import { loadProgram } from "../../../raft/scenes/load-raft.ts"
import { formatExactly } from "../../../raft/scenes/scene.ts"
import { reference } from "../../../run/code-source.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { python } from "./adapters.ts"

/** What is inferred from replies (see workshop/raft/program/README.md), in steps that a search reaches only rarely. */

type Step = readonly [server: string, reply: Partial<Reply>]

function open(choice: ProgramChoice) {
  const program = openProgram(choice) ?? expect.fail()
  onTestFinished(() => program.close())
  return program
}

/** A program whose choices are the replies that it then gives. */
function puppet(steps: readonly Step[]) {
  const usual = {
    role: "follower",
    term: 0,
    log: [],
    commit: 0,
    choices: steps.map(([, reply]) => JSON.stringify(reply)),
  }
  const script = `require("readline").createInterface({ input: process.stdin }).on("line", (line) =>
    console.log(JSON.stringify({ ...${JSON.stringify(usual)}, ...JSON.parse(JSON.parse(line).choice ?? "{}") })))`
  return open({ program: `"${process.execPath}" "${join(makeFolder({ "puppet.cjs": script }), "puppet.cjs")}"` })
}

const actionOf = ([server, reply]: Step) =>
  ({ type: "propose", server, command: choiceCommand(JSON.stringify(reply)) }) as const

const leads = (id: string, term: number): Step => [id, { role: "leader", term, log: [[term, null]] }]
const commits = (id: string, term: number): Step => [id, { term, log: [[term, null]], commit: 1 }]
const compacts = (id: string, term: number): Step => [id, { term, base: { index: 1 }, commit: 1 }]
const votes = (vote: string): Step => ["n1", { term: 2, vote }]
const hides: Step = ["n2", { stale: true }]
const rivals = [leads("n1", 1), leads("n2", 2)]

test.for<readonly [string, RegExp, ...Step[]]>([
  [
    "replaces, commits and compacts an entry",
    /^No property.*\| +\(\?\)/s,
    ...rivals,
    compacts("n1", 2),
    commits("n2", 2),
  ],
  ["also moves on to a term without a leader", /^No property.*as if this had not/s, ...rivals, compacts("n1", 3)],
  ["compacts what a hidden leader may have sent", /^No property.*when last seen/s, hides, compacts("n1", 2)],
  [
    "commits what a hidden follower may have",
    /^No property/,
    hides,
    ["n1", { role: "leader", term: 1, log: [[1, null]], commit: 1 }],
  ],
  ["compacts what nobody can have sent", /no server has committed entry 1/, compacts("n1", 2)],
  [
    "restores what a hidden leader may have sent",
    /^No property/,
    hides,
    ["n1", { apply: [{ index: 1, commands: [] }] }],
  ],
  [
    "learns of a commit before it replaces its entry",
    /^No property/,
    ...rivals,
    commits("n3", 2),
    ["n1", { term: 2, log: [[1, null]], commit: 2 }],
  ],
  ["moves its vote to the winner, in a later call", /^No property/, votes("n3"), leads("n2", 2), votes("n2")],
  ["moves its vote to a server that has not won", /^A vote is never forgotten/, votes("n3"), votes("n2")],
])("a server that %s", async ([, story, ...steps]) => {
  const { raft, laws } = puppet(steps)
  expect((await linkTesting(reference, laws)).explain(raft, { servers: 3, actions: steps.map(actionOf) })).toMatch(
    story,
  )
})

test("the lab forgets a commit that was taken back", async () => {
  const branches = [
    [leads("n1", 1), commits("n3", 1)],
    [...rivals, compacts("n1", 2), commits("n2", 2)],
  ]
  const { replay } = await loadProgram(puppet(branches.flat()))
  for (const steps of branches) {
    const { frames } = replay({ servers: 3, actions: steps.map(actionOf).map(formatExactly), seed: 1 })
    expect(frames.map(({ broken }) => broken)).toEqual(steps.map(() => null))
  }
})

test.for<readonly [ProgramChoice, string, string]>([
  [{ duplicates: false }, "t1", "V12+"],
  [{ ordered: true }, "t1 t1 V12", "V12"],
  [{ restarts: false }, "t1", "c1"],
])("with %o, the lab offers only what can happen", async ([granted, before, action], context) => {
  const program = python(context)
  const usual = await loadProgram(open({ program }))
  const kinder = await loadProgram(open({ program, ...granted }))
  const request = { servers: 3, actions: [...before.split(" "), action], seed: 1 }

  expect([usual, kinder].map(({ replay }) => replay(request).frames.at(-1)?.possible)).toEqual([true, false])
  expect(Array.from({ length: 200 }, (_, seed) => kinder.replay({ ...request, seed }).next)).not.toContain(action)
})
