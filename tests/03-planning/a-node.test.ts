/** Tests of a server's state and the functions on it: `initialNode`, `isQuorum`, `others` and `describe`. */
import fc from "fast-check"
import { test, forAll, group, assertTrue, assertMatches, assertEqual, show, assertThrows } from "#suite"
import type { RaftNode, ServerId } from "../../projects/03-planning/contract.ts"
import { servers } from "../support/raft/build.ts"
import { newNode, project } from "./support/project.ts"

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
  test("3a.1", "a quorum is more than half of the voters, for 1 to 7 servers", { rules: [1] }, () => {
    for (let size = 1; size <= 7; size++) {
      const voters = servers(size)
      const node = project.initialNode("n1", voters)
      for (let agreeing = 0; agreeing <= size; agreeing++) {
        const scenario = `${agreeing} of ${size} voters agree, and oldVoters is empty: isQuorum`
        assertEqual(isQuorum(node, ...voters.slice(0, agreeing)), agreeing > size / 2, scenario)
      }
    }
  })

  test("3a.2", "the server counts towards a quorum only if it agrees", { rules: [1] }, () => {
    const node = project.initialNode("n1", servers(3))
    assertEqual(isQuorum(node, "n2", "n3"), true, "n2 and n3 agree, n1 itself does not")
    assertEqual(isQuorum(node, "n2"), false, "of n1, n2 and n3, only n2 agrees")
    assertEqual(isQuorum(node, "n1", "n3"), true, "n1 and n3 agree")
  })

  test("3a.3", "during a membership change, a majority of either list alone is not enough", { rules: [44] }, () => {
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

    for (const { yes, expected } of cases) assertEqual(isQuorum(node, ...yes), expected, scenario(yes))
  })

  test("3a.4", "for any two voter lists, a quorum requires a majority of each", { rules: [1, 44] }, () => {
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
      assertEqual(isQuorum(withVoters(voters, oldVoters), ...yes), expected, "isQuorum")
    })
  })

  test("3a.5", "a new server is a follower in term 0 with an empty log", { rules: [42], points: 0 }, () => {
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
    assertMatches(node, expected, 'initialNode("n2", ["n1", "n2", "n3"])')
    assertEqual(node.voters.toSorted(), ["n1", "n2", "n3"], "a new server's voters, sorted")
  })

  test("3a.6", "a cluster may have any number of servers, for example one or seven", { rules: [42], points: 0 }, () => {
    for (const count of [1, 7]) {
      const node = project.initialNode("n1", servers(count))
      assertEqual(node.voters.toSorted(), servers(count), `initialNode with ${count} voters: the node's voters`)
    }
  })

  test("3a.7", "the state is plain JSON: it can be stored and loaded", { rules: [42], points: 0 }, () => {
    const node = newNode()
    assertEqual(JSON.parse(JSON.stringify(node)), node, "a new node after a JSON round trip")
  })

  test(
    "3a.8",
    "initialNode rejects duplicate voters and an id that is not among the voters",
    { rules: [43], points: 0 },
    () => {
      const outside = 'initialNode("n9", ["n1", "n2", "n3"])'
      assertThrows(() => project.initialNode("n9", servers(3)), { mentions: ["n9"] }, outside)

      const nobody = 'initialNode("n1", [])'
      assertThrows(() => project.initialNode("n1", []), { mentions: ["n1"] }, nobody)

      const twice = 'initialNode("n1", ["n1", "n2", "n3", "n2"])'
      assertThrows(() => project.initialNode("n1", ["n1", "n2", "n3", "n2"]), { mentions: ["n2"] }, twice)
    },
  )

  test("3a.9", "`others` returns all servers except this one", { rules: [45], points: 0 }, () => {
    assertEqual(
      project.others(project.initialNode("n2", servers(3))).toSorted(),
      ["n1", "n3"],
      "the result of `others` for n2, with voters n1, n2 and n3",
    )
    assertEqual(
      project.others(project.initialNode("n1", ["n1"])),
      [],
      "the result of `others` in a single-server cluster",
    )
  })

  test(
    "3a.10",
    "during a membership change, `others` includes the servers from both voter lists",
    { rules: [45], points: 0 },
    () => {
      const node = withVoters(["n1", "n2", "n3"], ["n2", "n4", "n1"])
      assertEqual(project.others(node).toSorted(), ["n2", "n3", "n4"], "n1 with voters n1 n2 n3 and oldVoters n2 n4 n1")

      const leaving = withVoters(["n2", "n3"], ["n1", "n2"])
      assertEqual(
        project.others(leaving).toSorted(),
        ["n2", "n3"],
        "n1, which is leaving, with voters n2 n3 and oldVoters n1 n2",
      )
    },
  )

  test(
    "3a.11",
    "`describe` returns one line with the id, role, term, last index and commit index",
    { rules: [8] },
    () => {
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
        assertTrue(isLine, { scenario, expected: `one line with ${words.join(", ")}`, got: show(line) })

        const areShown = [last, commitIndex].every((index) => numbersIn(line).includes(index))
        const expected = `the last index ${last} and the commit index ${commitIndex}`
        assertTrue(areShown, { scenario, expected, got: show(line) })
      }
    },
  )
})
