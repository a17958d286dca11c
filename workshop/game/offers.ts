/** The moves that a player can choose from. The page shows exactly these, and a par is the shortest win among them. */
import type { RaftNode, ServerId } from "../../projects/03-planning/contract.ts"
import { toolOf, type Move, type Tool } from "./moves.ts"
import type { Position } from "./position.ts"
import { majorityOf } from "./reasons.ts"

export function offeredMoves({ nodes, held }: Position, tools: readonly Tool[]): readonly Move[] {
  const all = nodes.flatMap((node) => movesOf(node, nodes.length, tools))
  const isOffered = (move: Move): boolean =>
    tools.includes(toolOf(move)) && !(held && "hold" in move && move.hold !== null)
  return [...(held ? [{ kind: "deliver" } as const] : []), ...all.filter(isOffered)]
}

const holds = [null, "request", "reply"] as const

function movesOf(node: RaftNode, servers: number, tools: readonly Tool[]): readonly Move[] {
  const { id: server, role, voters, nextIndex } = node
  const restart = { kind: "restart", server } as const
  const others = voters.filter((id) => id !== server)
  // A search asks very often, and most moves are of these two kinds.
  const majoritiesFor = (tool: Tool) => (tools.includes(tool) ? groupsOf(others, majorityOf(node) - 1) : [])
  if (role === "leader") {
    const followers = Object.keys(nextIndex).toSorted()
    return [
      { kind: "write", server },
      ...holds.flatMap((hold) => followers.map((other) => ({ kind: "copy", server, other, hold }) as const)),
      ...[[], ...majoritiesFor("read")].map((reachable) => ({ kind: "read", server, reachable }) as const),
      ...(followers.length + 1 < servers ? [{ kind: "grow", server } as const] : []),
      restart,
    ]
  }
  if (!voters.includes(server)) return [restart]
  const asked = role === "candidate" ? others : []
  return [
    ...majoritiesFor("elect").map((voters) => ({ kind: "elect", server, voters }) as const),
    { kind: "timeout", server },
    ...holds.flatMap((hold) => asked.map((other) => ({ kind: "ask", server, other, hold }) as const)),
    restart,
  ]
}

/** All ways to choose `size` of the servers. */
function groupsOf(servers: readonly ServerId[], size: number): readonly (readonly ServerId[])[] {
  if (size === 0) return [[]]
  return servers.flatMap((first, i) => groupsOf(servers.slice(i + 1), size - 1).map((rest) => [first, ...rest]))
}
