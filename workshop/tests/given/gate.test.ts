/**
 * Tests how project 11's servers recognize each other, without starting processes: the `Gate`, which drops packets for
 * another member or from another cluster; the `Directory`, which maps names (`n1`) to member ids (`n1@a`); and the
 * bootstrapping of a new cluster by its first voters, the founders.
 */
import { expect, test } from "vitest"
import { tryToFound } from "../../../projects/11-the-rest-of-raft/given/internal/members/founding.ts"
import type { ClusterId } from "../../../projects/11-the-rest-of-raft/given/internal/members/identity.ts"
import { replaceIdsWithNames } from "../../../projects/11-the-rest-of-raft/given/internal/members/names.ts"
import { extendedConsoleCommands } from "../../../projects/11-the-rest-of-raft/given/internal/server/console.ts"
import { GateSimulation } from "./gate-simulation.ts"
import { code, createServer, ownCluster } from "./members.ts"

const seeds = Array.from({ length: 20 }, (_, i) => i + 1)

test("no committed entry is lost through crashes, lost folders and an operator's mistakes", () => {
  let operatorMistakes = 0
  for (const seed of seeds) {
    const simulation = new GateSimulation(code, seed)
    expect(simulation.run(), `seed ${seed}`).toBe("all is well")

    operatorMistakes += simulation.operatorMistakes
  }

  expect(operatorMistakes).toBeGreaterThan(1.5 * seeds.length)
})

test("the same runs lose an entry if a new folder keeps the old id", () => {
  const losesEntry = (seed: number) =>
    new GateSimulation(code, seed, { reusesIds: true }).run() === "a committed entry is lost"

  expect(seeds.some(losesEntry)).toBe(true)
})

test("only a packet for this member, from its cluster, reaches Raft", () => {
  const { gate } = createServer("n1", ownCluster)
  const receive = (cluster: ClusterId, to: string) =>
    gate.receive({ type: "TimeoutNow", from: "n2", to: "n1", term: 1, stamp: { cluster, from: "n2@b", to } })

  expect(receive(ownCluster, "n1@a")).toEqual({ type: "TimeoutNow", from: "n2@b", to: "n1@a", term: 1 })
  expect(receive(ownCluster, "n1@former")).toBe(null)
  expect(receive({ founder: "n2@c" }, "n1@a")).toBe(null)
})

test("nothing is sent to the member that this one replaces", () => {
  const { gate, sent } = createServer("n1", ownCluster)
  for (const to of ["n1@former", "n2@b"]) gate.send({ type: "TimeoutNow", from: "n1@a", to, term: 1 })

  expect(sent.map(({ to }) => to)).toEqual(["n2"])
})

test("a cluster is bootstrapped once every founder has said that it is in no cluster", () => {
  const n1 = createServer("n1", null)
  const n2 = createServer("n2", null)

  const tryToBegin = ({ gate, directory, node }: typeof n1) => tryToFound(gate, directory, node)?.log.entries

  expect(tryToBegin(n1)).toBeUndefined()

  n1.hear("n2", null)
  n2.hear("n1", null)
  for (const server of [n1, n2]) expect(tryToBegin(server)).toBeUndefined()

  n1.hear("n3", ownCluster)
  expect(tryToBegin(n1)).toBeUndefined()

  for (const server of [n1, n2]) server.hear("n3", null)
  expect(tryToBegin(n2)).toBeUndefined()

  const first = [{ term: 1, command: { type: "configuration", voters: ["n1@a", "n2@b", "n3@b"], oldVoters: [] } }]
  expect(tryToBegin(n1)).toEqual(first)
  expect(tryToBegin(n1), "after a crash before the entry was saved").toEqual(first)
})

test("a name stands for the member that runs under it, or else for the voter, and an id for itself", () => {
  const { directory, hear } = createServer("n1", ownCluster, ["n1@a", "n2@a", "n3@a"])
  hear("n2", null)
  hear("n3", { founder: "n3@b" })

  expect(directory.find("n1")).toBe("n1@a")
  expect(directory.find("n2")).toBe("n2@b")
  expect(directory.find("n2@a")).toBe("n2@a")
  expect(directory.find("n3")).toBe("n3@a")
  expect(directory.find("n3@b")).toBeUndefined()
  expect(directory.find("constructor")).toBeUndefined()
})

test("a server of another cluster is reported once", () => {
  const { hear, lines } = createServer("n1", ownCluster)
  for (const founder of ["n3@b", "n3@c"]) hear("n3", { founder })

  expect(lines).toEqual([expect.stringMatching(/n1.*n3/)])
})

test.for(["n2@a n2@b", "n2 n2@a", "n2@b n2", "n2 n2"])("members n1 %s is refused", async (words) => {
  const { directory, node, hear } = createServer("n1", ownCluster, ["n1@a", "n2@a"])
  hear("n2", null)
  const { members } = extendedConsoleCommands({ node, request: () => expect.unreachable() }, directory)

  expect(await members?.run(["n1", ...words.split(" ")])).toMatch(/^refused: n2 /)
})

test("the console does not report an admin command as refused if it may still take effect", async () => {
  const { directory, node } = createServer("n1", ownCluster, ["n1@a"])
  const replyTo = async (value: string) => {
    const { members } = extendedConsoleCommands(
      { node, request: (_, answer) => answer({ type: "error", value }) },
      directory,
    )
    return await members?.run(["n1"])
  }

  expect(await replyTo("ERR a change is in progress")).toBe("refused: a change is in progress")
  expect(await replyTo("UNKNOWN this server is stopping")).toBe("UNKNOWN this server is stopping")
})

test("a voter that is missing from the cluster file is reported once", () => {
  const { directory, lines } = createServer("n1", ownCluster, ["n1@a", "n4@a"])
  directory.greet()
  directory.greet()

  expect(lines).toEqual([expect.stringContaining("n4")])
})

test("a message shows names, except where two ids share one", () => {
  expect(replaceIdsWithNames("n3@000000ff is not one of the voters (n1@00000001, n3@00000003), says n1@00000001")).toBe(
    "n3@000000ff is not one of the voters (n1, n3@00000003), says n1",
  )
})
