import type { Feature } from "../../projects/03-planning/contract.ts"
import { ask, type CallEffect, type CallEvent, type CallNode } from "../../projects/03-planning/given/roll-call.ts"
import { isQuorum, others } from "./node.ts"

export const rollCall: Feature<CallNode, CallEvent, CallEffect> = {
  name: "rollCall",
  handlers: {
    /** Step 2, rule 2. */
    Who: (node, { from, round }) => {
      // The reply repeats the round, so that it makes sense however late it arrives.
      return { effects: [{ type: "send", message: { type: "Me", from: node.id, to: from, round } }] }
    },

    /** Step 3, rules 3 and 4. */
    call: (node) => {
      const set = { round: node.round + 1, present: [node.id], isOpen: false }
      const calling = { ...node, ...set } // `node` itself still has the old round
      return { set, effects: others(node).map((to) => ask(calling, to)) }
    },

    /** Step 3, rule 5. */
    Me: (node, { from, round }) => {
      if (round !== node.round) return undefined
      if (node.present.includes(from)) return undefined

      return { set: { present: [...node.present, from] } }
    },
  },
  triggers: {
    /** Step 4, rules 6 and 7. */
    open: (node) => {
      if (node.isOpen) return undefined
      if (!isQuorum(node, (server) => node.present.includes(server))) return undefined

      return { set: { isOpen: true }, effects: [{ type: "opened" }] }
    },
  },
}
