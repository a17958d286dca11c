import type { RaftNode, ServerId } from "../../projects/03-planning/contract.ts"

/**
 * Step 1, rule 1.
 * Whether more than half of the servers agree. Half is not enough: the other half could decide something else.
 */
function isMajority(servers: readonly ServerId[], agrees: (server: ServerId) => boolean): boolean {
  return servers.filter(agrees).length > servers.length / 2
}

export function isQuorum({ voters, oldVoters }: RaftNode, agrees: (server: ServerId) => boolean): boolean {
  // Two majorities of the same list always have a server in common; majorities of two different lists might not.
  return isMajority(voters, agrees) && (oldVoters.length === 0 || isMajority(oldVoters, agrees))
}

export function others({ id, voters, oldVoters }: RaftNode): readonly ServerId[] {
  return [...new Set([...voters, ...oldVoters])].filter((server) => server !== id)
}

export function initialNode(id: ServerId, voters: readonly ServerId[]): RaftNode {
  const twice = voters.find((voter, i) => voters.indexOf(voter) !== i)
  if (twice !== undefined) throw new Error(`${twice} is listed twice in voters: list every server once`)
  if (!voters.includes(id)) {
    throw new Error(`${id} is not among the voters (${voters.join(", ")}): a server must be a voter in its cluster`)
  }

  return {
    id,
    voters,
    oldVoters: [],
    currentTerm: 0,
    votedFor: null,
    log: { base: { index: 0, term: 0 }, entries: [] },
    commitIndex: 0,
    lastApplied: 0,
    role: "follower",
    leader: null,
    votesGranted: [],
    nextIndex: {},
    matchIndex: {},
  }
}

// ---- Optional: a server in one line (rule 8). ----

export function describe(node: RaftNode): string {
  const { id, role, currentTerm, log, commitIndex, lastApplied } = node
  const led = describeLeader(node)
  const end = log.base.index + log.entries.length
  return (
    `${id} ${role} in term ${String(currentTerm)}${led}; ` +
    `log ends at ${String(end)}, committed ${String(commitIndex)}, applied ${String(lastApplied)}`
  )
}

function describeLeader({ id, leader }: RaftNode): string {
  if (leader === null) return ", no leader known"
  return leader === id ? "" : `, led by ${leader}`
}
