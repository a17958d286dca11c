// Chapter 6, step 4: leadership transfer.

import { lastIndex } from "#04-the-log"
import { campaign } from "#07-leader-election"
import type { ElectionTimeout, ServerId } from "../../projects/03-planning/contract.ts"
import type {
  FullEffect,
  FullNode,
  TimeoutNow,
  TransferLeadership,
} from "../../projects/11-the-rest-of-raft/contract.ts"
import { send, type Part } from "../../projects/11-the-rest-of-raft/given/parts.ts"

/** Section 3.10 of the dissertation: a leader brings a successor up to date, and then tells it to start an election. */
export const transfer: Part<TransferLeadership | TimeoutNow | ElectionTimeout> = {
  name: "transfer",
  guards: {
    /**
     * Step 4, rule 47.
     * Refuses proposals during a transfer. The successor needs every entry first, so new entries would keep delaying
     * it.
     */
    refuseProposals: ({ role, transfer }, { type }) =>
      role === "leader" && transfer !== null && type === "propose"
        ? { stop: true, effects: [{ type: "refused", leader: null }] }
        : undefined,
  },
  handlers: {
    /** Step 4, rules 45 and 46. */
    transferLeadership: (node, { to }) => {
      const why = whyNot(node, to)
      if (why !== undefined) return { effects: [declined(why)] }
      return { set: { transfer: { to, told: false } }, effects: [{ type: "resetElectionTimer" }] }
    },

    /**
     * Step 4, rule 48.
     * Starts an election immediately. Without the `leadershipTransfer` flag, servers that still hear from the leader
     * would not vote.
     */
    TimeoutNow: (node) => {
      if (node.role === "leader") return undefined

      const { set, effects = [] } = campaign(node)
      return { ...(set && { set }), effects: effects.map(withTransferFlag) }
    },

    /**
     * Step 4, rule 49.
     * The successor has not taken over in time and might never take over, so this server remains the leader.
     */
    electionTimeout: ({ role, transfer }) =>
      role === "leader" && transfer !== null
        ? { set: { transfer: null }, effects: [declined(`${transfer.to} did not take over in time`)] }
        : undefined,
  },
  triggers: {
    /**
     * Step 4, rule 46.
     * Sends TimeoutNow once the successor has the whole log. With less, it might not win, or entries would be lost.
     */
    handOver: (node) => {
      const { role, transfer, matchIndex, log, id, currentTerm } = node
      if (role !== "leader" || transfer === null || transfer.told) return undefined
      if (matchIndex[transfer.to] !== lastIndex(log)) return undefined

      const message = { type: "TimeoutNow", from: id, to: transfer.to, term: currentTerm } as const
      // `told` prevents a second TimeoutNow. `toldIn` outlasts the transfer: `reads.ts` uses no lease in that term.
      return { set: { transfer: { ...transfer, told: true }, toldIn: currentTerm }, effects: [send(message)] }
    },

    /** Step 4, rule 49. Forgets the transfer once this server is no longer the leader. */
    endTransfer: ({ role, transfer }) =>
      role !== "leader" && transfer !== null ? { set: { transfer: null } } : undefined,
  },
}

/** Returns the reason to decline a transfer to the server `to`, or `undefined` if the transfer may start. */
function whyNot(node: FullNode, to: ServerId): string | undefined {
  const { id, role, leader, voters, oldVoters } = node
  if (role !== "leader") return `${id} is not the leader (known leader: ${leader ?? "none"})`
  if (to === id) return `${id} is already the leader`
  if (!voters.includes(to) || (oldVoters.length > 0 && !oldVoters.includes(to))) {
    return `${to} is not one of the voters (${voters.join(", ")})`
  }
  return node.transfer === null ? undefined : `leadership is already being transferred to ${node.transfer.to}`
}

function withTransferFlag(effect: FullEffect): FullEffect {
  return effect.type === "send" && effect.message.type === "RequestVote"
    ? send({ ...effect.message, leadershipTransfer: true })
    : effect
}

function declined(why: string): FullEffect {
  return { type: "declined", what: "transferLeadership", why }
}
