// Chapter 8 (optional), step 6, rules 67 and 68. An *admin command* is an operator's request to change the voters, or
// to transfer leadership.

import { isQuorum } from "#03-planning"
import type { ServerId } from "../../../projects/03-planning/contract.ts"
import type { RespValue } from "../../../projects/10-the-system/contract.ts"
import type {
  FullReplica,
  AdminCommand,
  PendingAdminCommand,
  ReplicaOptions,
} from "../../../projects/11-the-rest-of-raft/contract.ts"
import { error } from "../../../projects/11-the-rest-of-raft/given/replies.ts"
import { isHeardSince } from "./followers.ts"

/** How many heartbeats the servers that an admin command needs may take to respond. */
const maxHeartbeats = 10

/** The reply to an operator, and the event for Raft unless the admin command is refused. */
interface Decision {
  readonly reply: RespValue
  readonly event?: AdminCommand
}

/**
 * Decides on an admin command. A configuration takes effect as soon as it is in the log, and only a majority of its
 * servers can replace it. If there is no such majority, the cluster is lost. So the leader first waits to hear from the
 * servers.
 * @returns null if it is too early to decide
 */
export function decide<C>(
  options: ReplicaOptions,
  replica: FullReplica<C>,
  pending: PendingAdminCommand<C>,
): Decision | null {
  const { node, heartbeatCount } = replica
  const { adminCommand, since } = pending
  const why = whyNot(options, replica, adminCommand)
  if (why !== undefined) return refuse(why)

  // A server counts as responding only if it has replied since the first heartbeat after the admin command. A reply
  // that arrived earlier may have been sent long before the command.
  const responds = (server: ServerId): boolean => server === node.id || isHeardSince(replica, server, since + 1)
  // A new server need not respond yet, since it gets no vote until it has caught up (rule 28). But one with a
  // matchIndex, from an earlier change, could get its vote at once, so it must respond.
  const mustCatchUpFirst = (server: ServerId): boolean => !node.voters.includes(server) && !node.matchIndex[server]
  const counts = (server: ServerId): boolean => responds(server) || mustCatchUpFirst(server)

  const needed = adminCommand.type === "transferLeadership" ? [adminCommand.to] : adminCommand.voters
  if (!isQuorum({ ...node, voters: needed, oldVoters: [] }, counts)) {
    const silent = needed.filter((server) => !counts(server)).join(", ")
    return heartbeatCount - since < maxHeartbeats
      ? null
      : refuse(`this cannot succeed while there is no response from ${silent}`)
  }

  if (adminCommand.type === "transferLeadership") {
    return start(adminCommand, "started; run `leader` to see the current leader")
  }

  const staying = adminCommand.voters.filter((server) => node.voters.includes(server))
  if (staying.length === 0 || staying.includes(node.id)) {
    return start(adminCommand, "started; run `members` to check progress")
  }

  // The change would remove this leader, so it first transfers leadership to the remaining voter with the most entries.
  // Without a successor, a removed leader's clients would wait forever (dissertation, 3.10 and 4.2.2).
  const [to] = staying.filter(responds).toSorted((a, b) => (node.matchIndex[b] ?? 0) - (node.matchIndex[a] ?? 0))
  if (to === undefined) {
    return heartbeatCount - since < maxHeartbeats
      ? null
      : refuse(`no response from ${staying.join(", ")}, which would have to lead`)
  }

  const handOver = { type: "transferLeadership", to } as const
  const whyNotHandOver = whyNot(options, replica, handOver)
  if (whyNotHandOver !== undefined) return refuse(whyNotHandOver)

  const advice = `wait for ${to} to take over, then send this command to ${to}`
  return start(handOver, `${node.id} is the leader but is not on this list: ${advice}`)
}

/**
 * Returns the reason to refuse an admin command, or `undefined` if there is none. `step` is pure, so the replica can
 * try the command to see whether Raft would decline it.
 */
function whyNot<C>(
  { step, cluster }: ReplicaOptions,
  { node }: FullReplica<C>,
  adminCommand: AdminCommand,
): string | undefined {
  const named = adminCommand.type === "transferLeadership" ? [adminCommand.to] : adminCommand.voters
  const unknownServer = named.find((server) => !Object.hasOwn(cluster, server))
  if (unknownServer !== undefined) {
    return (
      `${unknownServer} is not in the cluster file, which listed ${Object.keys(cluster).join(", ")} ` +
      `when ${node.id} started. After editing the file, restart every server`
    )
  }

  // Try the command without the pending change, if there is one. Replacing that change would cause a `declined` effect
  // too (rule 28), which must not be mistaken for a refusal of this command.
  const { effects } = step({ ...node, change: null }, adminCommand)
  return effects.find((effect) => effect.type === "declined")?.why
}

const refuse = (why: string): Decision => ({ reply: error(`ERR ${why}`) })
const start = (event: AdminCommand, text: string): Decision => ({ event, reply: { type: "bulk", value: text } })
