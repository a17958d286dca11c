/** Tests of a server's state and the functions on it: `initialNode`, `isQuorum`, `others` and `describe`. */
import fc from "fast-check"
import { test, forAll, group, holds, matches, same, show } from "#suite"
import type { RaftNode, ServerId } from "../../projects/03-planning/contract.ts"
import { servers } from "../support/raft/build.ts"
import { noPoints, newNode, project, refuses } from "./support/project.ts"

/** A node with the given voter lists. */
function withVoters(voters: readonly ServerId[], oldVoters: readonly ServerId[], id = "n1"): RaftNode {
  const node = project.initialNode("n1", ["n1"])
  return { ...node, id, voters, oldVoters }
}

/** Whether the servers in `yes` form a quorum. */
const isQuorum = (node: RaftNode, ...yes: readonly ServerId[]): boolean =>
  project.isQuorum(node, (server) => yes.includes(server))

/** Extracts the numbers from a line, so that 12 is not mistaken for 1 or 2. */
const numbersIn = (line: string): readonly number[] => (line.match(/\d+/g) ?? []).map(Number)

group("3a", "One server", () => {
  test("3a.5", [42], "a new server is a follower in term 0 with an empty log", noPoints, () => {
    const node = project.initialNode("n2", ["n1", "n2", "n3"])
    const expected: Omit<RaftNode, "voters" | "nextIndex" | "matchIndex"> = {
      id: "n2",
      oldVoters: [],
      currentTerm: 0,
      votedFor: null,
      log: { base: { index: 0, term: 0 }, entries: [] },
      commitIndex: 0,
      lastApplied: 0,
      role: "follower",
      leader: null,
      votesGranted: [],
    }
    matches(node, expected, 'initialNode("n2", ["n1", "n2", "n3"])')
    same(node.voters.toSorted(), ["n1", "n2", "n3"], "a new server's voters, sorted")
  })

  test("3a.6", [42], "a cluster may have any number of servers, for example one or seven", noPoints, () => {
    for (const count of [1, 7]) {
      const node = project.initialNode("n1", servers(count))
      same(node.voters.toSorted(), servers(count), `initialNode with ${count} voters: the node's voters`)
    }
  })

  test("3a.7", [42], "the state is plain JSON: it can be stored and loaded", noPoints, () => {
    const node = newNode()
    same(JSON.parse(JSON.stringify(node)), node, "a new node after a JSON round trip")
  })

  test("3a.8", [43], "initialNode rejects duplicate voters and an id that is not among the voters", noPoints, () => {
    const outside = 'initialNode("n9", ["n1", "n2", "n3"])'
    refuses(() => project.initialNode("n9", servers(3)), ["n9"], outside)

    const nobody = 'initialNode("n1", [])'
    refuses(() => project.initialNode("n1", []), ["n1"], nobody)

    const twice = 'initialNode("n1", ["n1", "n2", "n3", "n2"])'
    refuses(() => project.initialNode("n1", ["n1", "n2", "n3", "n2"]), ["n2"], twice)
  })

  test("3a.1", [1], "a quorum is more than half of the voters, for 1 to 7 servers", () => {
    for (let size = 1; size <= 7; size++) {
      const voters = servers(size)
      const node = project.initialNode("n1", voters)
      for (let agreeing = 0; agreeing <= size; agreeing++) {
        const scenario = `${agreeing} of ${size} voters agree, and oldVoters is empty: isQuorum`
        same(isQuorum(node, ...voters.slice(0, agreeing)), agreeing > size / 2, scenario)
      }
    }
  })

  test("3a.2", [1], "the server counts towards a quorum only if it agrees", () => {
    const node = project.initialNode("n1", servers(3))
    same(isQuorum(node, "n2", "n3"), true, "n2 and n3 agree, n1 itself does not")
    same(isQuorum(node, "n2"), false, "of n1, n2 and n3, only n2 agrees")
    same(isQuorum(node, "n1", "n3"), true, "n1 and n3 agree")
  })

  test("3a.3", [44], "during a membership change, a majority of either list alone is not enough", () => {
    const node = withVoters(["n1", "n2", "n3"], ["n3", "n4", "n5"])
    const scenario = (yes: readonly ServerId[]) => `voters n1 n2 n3, oldVoters n3 n4 n5; ${yes.join(" and ")} agree`
    const cases = [
      { yes: ["n1", "n2"], expected: false },
      { yes: ["n4", "n5"], expected: false },
      { yes: ["n1", "n2", "n4"], expected: false },
      { yes: ["n1", "n4", "n5"], expected: false },
      { yes: ["n1", "n3", "n4"], expected: true },
      { yes: ["n1", "n2", "n4", "n5"], expected: true },
      { yes: ["n3"], expected: false },
    ]

    for (const { yes, expected } of cases) same(isQuorum(node, ...yes), expected, scenario(yes))
  })

  test("3a.4", [1, 44], "for any two voter lists, a quorum requires a majority of each", () => {
    const list = fc.subarray([...servers(6)], { minLength: 1 })
    const example = fc.record({
      voters: list,
      oldVoters: fc.oneof(fc.constant([]), list),
      yes: fc.subarray([...servers(7)]),
    })

    forAll(example, ({ voters, oldVoters, yes }) => {
      const hasMajority = (voting: readonly ServerId[]) =>
        voting.filter((id) => yes.includes(id)).length > voting.length / 2
      const expected = hasMajority(voters) && (oldVoters.length === 0 || hasMajority(oldVoters))
      same(isQuorum(withVoters(voters, oldVoters), ...yes), expected, "isQuorum")
    })
  })

  test("3a.9", [45], "`others` returns all servers except this one", noPoints, () => {
    same(
      project.others(project.initialNode("n2", servers(3))).toSorted(),
      ["n1", "n3"],
      "the result of `others` for n2, with voters n1, n2 and n3",
    )
    same(project.others(project.initialNode("n1", ["n1"])), [], "the result of `others` in a single-server cluster")
  })

  test(
    "3a.10",
    [45],
    "during a membership change, `others` includes the servers from both voter lists",
    noPoints,
    () => {
      const node = withVoters(["n1", "n2", "n3"], ["n2", "n4", "n1"])
      same(project.others(node).toSorted(), ["n2", "n3", "n4"], "n1 with voters n1 n2 n3 and oldVoters n2 n4 n1")

      const leaving = withVoters(["n2", "n3"], ["n1", "n2"])
      same(
        project.others(leaving).toSorted(),
        ["n2", "n3"],
        "n1, which is leaving, with voters n2 n3 and oldVoters n1 n2",
      )
    },
  )

  test("3a.11", [8], "`describe` returns one line with the id, role, term, last index and commit index", () => {
    const log = {
      base: { index: 0, term: 0 },
      entries: [1, 1, 3, 3, 3, 3, 3].map((term) => ({ term, command: null })),
    }
    const compacted = { base: { index: 40, term: 2 }, entries: [{ term: 3, command: null }] }
    const cases: readonly { node: RaftNode; last: number }[] = [
      {
        node: { ...newNode(), role: "leader", leader: "n1", currentTerm: 3, log, commitIndex: 5, lastApplied: 4 },
        last: 7,
      },
      {
        node: { ...newNode(), role: "candidate", currentTerm: 12, votedFor: "n1", votesGranted: ["n1"], log },
        last: 7,
      },
      { node: { ...newNode(), currentTerm: 3, log: compacted, commitIndex: 40, lastApplied: 40 }, last: 41 },
    ]

    for (const { node, last } of cases) {
      const line = project.describe(node)
      const { id, role, currentTerm, commitIndex } = node
      const scenario = `describe(${show(node)})`
      const words = [id, role, `term ${currentTerm}`]
      const isLine = !line.includes("\n") && words.every((word) => line.includes(word))
      holds(isLine, scenario, `one line with ${words.join(", ")}`, show(line))

      const areShown = [last, commitIndex].every((index) => numbersIn(line).includes(index))
      const expected = `the last index ${last} and the commit index ${commitIndex}`
      holds(areShown, scenario, expected, show(line))
    }
  })
})
