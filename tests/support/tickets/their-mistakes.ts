/** Project 7's ticket: the two mistakes in `solutions/their-raft/raft.ts`. */
import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import type { TheirMistakes } from "../../../workshop/raft/loader/secrets.ts"

const elections = 6
const maxMessages = 1_000

/** Whether two survivors elect nobody, if one has the longer log and the other the later term. */
function hasStalemate({ initialNode, step }: Raft): boolean {
  const survivor = (id: string, terms: readonly number[]): [string, RaftNode] => {
    const node = initialNode(id, ["n1", "n2", "n3"])
    const entries = terms.map((term, i) => ({ term, command: `${term}.${i}` }))
    return [id, { ...node, currentTerm: 2, log: { ...node.log, entries } }]
  }
  const nodes = new Map([survivor("n2", [1, 1, 1]), survivor("n3", [1, 2])])

  for (let i = 0; i < elections; i++) {
    const events: (Message | { type: "electionTimeout"; to: string })[] = [
      { type: "electionTimeout", to: i % 2 === 0 ? "n2" : "n3" },
    ]

    // The loop also visits the messages that it adds.
    for (const event of events) {
      const node = nodes.get(event.to)
      if (!node || events.length > maxMessages) continue

      const { state, effects } = step(node, event)
      if (state.role === "leader") return false

      nodes.set(event.to, state)
      events.push(...effects.flatMap((effect) => (effect.type === "send" ? [effect.message] : [])))
    }
  }
  return true
}

export const theirMistakes: TheirMistakes = {
  hasStalemate,
  evidence: "It still happens with the survivors' logs, whose entries have the terms 1 1 1 and 1 2.",

  lostWrite: {
    hints: [
      "A lost write is a violation of safety, which is the fuzzer's business: npx workshop search --subject theirs. The harm is at the end of its counterexample. Which earlier action is the first that your own Raft would have taken differently?",
      "Find the action at which the lost entry is committed. How many servers have it at that moment? Write down what the leader knows about each server's log, including its own.",
      "Give those three numbers to the code that chooses the commitIndex, and follow it by hand. Then try it on 1, 1, 2, 3 and 4: up to which index is the log on a majority?",
    ],
    cause:
      "The leader committed the most common index, in place of the highest that a majority has reached. If all differ, that was its own. akka-raft computed the most common index too: https://github.com/ktoso/akka-raft/issues/42",
    fix: [
      {
        find: "return indexes.reduce((best, index) => (support(index) > support(best) ? index : best))",
        replace: "return indexes.toSorted((a, b) => b - a)[Math.floor(indexes.length / 2)] ?? 0",
      },
    ],
  },

  noLeader: {
    hints: [
      "Nothing is lost here, so the fuzzer has no complaint. The simulator judges liveness: npx workshop simulate --until-failure --subject theirs. It stops at a lost write too, so close the other report first.",
      "Look at the servers that are still up, and at where each one's log ends. Which of them should be able to win? Who refuses to vote for it?",
      "The voter's log is longer than the candidate's, but ends in an earlier term. What does your own Raft do with such a request, and what does theirs?",
    ],
    cause:
      "A voter refused any shorter log, even one that ends in a later term. That is perfectly safe, but if the longer log has the earlier term, two servers refuse each other forever. Raft's author found this in HashiCorp's Raft: https://github.com/hashicorp/raft/issues/94",
    fix: [
      {
        find: "if (lastTerm(log) > candidate.lastLogTerm) return true",
        replace: "if (lastTerm(log) !== candidate.lastLogTerm) return lastTerm(log) > candidate.lastLogTerm",
      },
    ],
  },
}
