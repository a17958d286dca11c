import { initialNode, type Effect } from "#03-planning"
import { step } from "#07-leader-election"

function firstMessage(effects: readonly Effect[]) {
  for (const effect of effects) if (effect.type === "send") return effect.message
  throw new Error("nothing was sent")
}

const ids = ["n1", "n2", "n3"]
const campaigning = step(initialNode("n1", ids), { type: "electionTimeout" })
const request = firstMessage(campaigning.effects)

const voting = step(initialNode("n2", ids), request)
const vote = firstMessage(voting.effects)

const { state, because } = step(campaigning.state, vote)

console.log(request.type, "voteGranted" in vote && vote.voteGranted, state.role, state.currentTerm)
console.log(because.join(" "))
