// Runs your roll call on three servers. The network is a list, and the replies of round 1 are slow.
import { compose, initialNode, type Step } from "#03-planning"
import type { CallEffect, CallEvent, CallMessage, CallNode } from "../../projects/03-planning/given/roll-call.ts"
import { rollCall } from "../../projects/03-planning/roll-call.ts"

const step: Step<CallNode, CallEvent, CallEffect> = compose(rollCall)

const ids = ["n1", "n2", "n3"]
const nodes = new Map<string, CallNode>()
const inFlight: CallMessage[] = []

/** A tiny shell: calls `step`, keeps the new state, and executes the effects. */
function handle(id: string, event: CallEvent): void {
  const before = nodes.get(id) ?? { ...initialNode(id, ids), round: 0, present: [], isOpen: false }
  const { state, effects } = step(before, event)
  nodes.set(id, state)

  const results = state.present.join() === before.present.join() ? [] : [`present: ${state.present.join(" ")}`]
  for (const effect of effects) {
    if (effect.type === "send") inFlight.push(effect.message)
    results.push(effect.type === "send" ? `${effect.message.type} to ${effect.message.to}` : "the meeting opens")
  }

  const description = event.type === "call" ? "calls" : `gets ${event.type} from ${event.from}, round ${event.round}`
  console.log(`${id} ${description.padEnd(26)} -> ${results.join(", ") || "nothing"}`)
}

function deliverAll(): void {
  for (const message of inFlight.splice(0)) handle(message.to, message)
}

handle("n1", { type: "call" })
deliverAll()

console.log("\nThe replies are slow, so n1 tries again.\n")
handle("n1", { type: "call" })
deliverAll()
deliverAll()
