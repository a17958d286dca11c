import { initialNode, type RaftNode } from "#03-planning"
import { step } from "#06-consensus"

const entries = [1, 2, 4].map((term) => ({ term, command: `of term ${term}` }))
const leader: RaftNode = {
  ...initialNode("n1", ["n1", "n2", "n3", "n4", "n5"]),
  role: "leader",
  leader: "n1",
  currentTerm: 4,
  votedFor: "n1",
  log: { base: { index: 0, term: 0 }, entries },
  commitIndex: 1,
  lastApplied: 1,
  nextIndex: { n2: 4, n3: 4, n4: 2, n5: 2 },
  matchIndex: { n2: 2, n3: 1, n4: 1, n5: 0 },
}

const answer = (from: string, matchIndex: number) =>
  ({ type: "AppendEntriesResponse", from, to: "n1", term: 4, success: true, matchIndex }) as const

const { state } = step(leader, answer("n3", 2))
console.log("n3 has entry 2: commitIndex", state.commitIndex)

const next = step(state, answer("n2", 3))
const later = step(next.state, answer("n3", 3))
console.log("n2 and n3 have entry 3: commitIndex", later.state.commitIndex, later.because.join(" "))
