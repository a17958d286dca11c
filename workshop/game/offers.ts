/**
 * The moves that a player can choose from. The page shows exactly these, and a level's shortest win uses only these.
 */
import type { RaftNode, ServerId } from "../../projects/03-planning/contract.ts"
import { majorityOf } from "../raft/scenes/replay.ts"
import { holdsMessage, moveTypeOf, type Move, type MoveType } from "./moves.ts"
import type { GameState } from "./game-state.ts"

export function offeredMoves({ nodes, held }: GameState, moveTypes: readonly MoveType[]): readonly Move[] {
  const possible = nodes.flatMap((node) =>
    node.role === "leader" ? leaderMoves(node, nodes.length, moveTypes) : nonLeaderMoves(node, moveTypes),
  )
  const offered = possible.filter((move) => moveTypes.includes(moveTypeOf(move)))
  if (!held) return offered

  // Only one message can be held back at a time.
  const withoutHolding = offered.filter((move) => !holdsMessage(move))
  return [{ kind: "deliver" }, ...withoutHolding]
}

const holdOptions = [null, "request", "reply"] as const

function leaderMoves(leader: RaftNode, serverCount: number, moveTypes: readonly MoveType[]): readonly Move[] {
  const server = leader.id
  const followers = Object.keys(leader.nextIndex).toSorted()

  const moves: Move[] = [{ kind: "write", server }]
  for (const hold of holdOptions) {
    for (const other of followers) moves.push({ kind: "replicate", server, other, hold })
  }

  if (moveTypes.includes("read")) {
    moves.push({ kind: "read", server, reachable: [] })
    for (const reachable of majorityPartners(leader)) moves.push({ kind: "read", server, reachable })
  }

  const hasServersToAdd = followers.length + 1 < serverCount
  if (hasServersToAdd) moves.push({ kind: "addServers", server })

  moves.push({ kind: "restart", server })
  return moves
}

function nonLeaderMoves(node: RaftNode, moveTypes: readonly MoveType[]): readonly Move[] {
  const server = node.id
  if (!node.voters.includes(server)) return [{ kind: "restart", server }]

  const moves: Move[] = []
  if (moveTypes.includes("elect")) {
    for (const voters of majorityPartners(node)) moves.push({ kind: "elect", server, voters })
  }
  moves.push({ kind: "timeout", server })

  if (node.role === "candidate") {
    for (const hold of holdOptions) {
      for (const other of otherVoters(node)) moves.push({ kind: "requestVote", server, other, hold })
    }
  }

  moves.push({ kind: "restart", server })
  return moves
}

const otherVoters = ({ id, voters }: RaftNode): readonly ServerId[] => voters.filter((voter) => voter !== id)

/**
 * The smallest groups with which a server forms a majority. Listing them slows a search down, so callers first check
 * that the level needs them.
 */
const majorityPartners = (node: RaftNode) => combinationsOf(otherVoters(node), majorityOf(node) - 1)

/** All ways to choose `size` of the servers. */
function combinationsOf(servers: readonly ServerId[], size: number): readonly (readonly ServerId[])[] {
  if (size === 0) return [[]]

  return servers.flatMap((first, i) => {
    const later = servers.slice(i + 1)
    return combinationsOf(later, size - 1).map((rest) => [first, ...rest])
  })
}
