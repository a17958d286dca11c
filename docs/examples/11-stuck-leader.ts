// Five servers, of which n5 is down. The leader, n1, reaches only n2, but n2, n3 and n4 all reach each other.
import { lastIndex } from "#04-the-log"
import type { Chapter, FullMessage } from "../../projects/11-the-rest-of-raft/contract.ts"
import { ScriptedCluster, within } from "./11-scripted-cluster.ts"

const running = ["n1", "n2", "n3", "n4"]
const arrives = (message: FullMessage): boolean => within("n1", "n2")(message) || within("n2", "n3", "n4")(message)

function describeRecovery(chapters: readonly Chapter[]): string {
  const cluster = new ScriptedCluster(chapters, [...running, "n5"])
  cluster.elect("n1")
  const endOfFirstLog = lastIndex(cluster.node("n1").log) // a new leader may have appended a no-op entry

  // A server's election timer expires in a round unless something has restarted it in that round.
  const restarted = new Set<string>()
  cluster.onEffect = (id, effect) => {
    if (effect.type === "resetElectionTimer") restarted.add(id)
  }

  for (let round = 1; round <= 100; round++) {
    restarted.clear()
    for (const id of running) cluster.propose(id, "x", arrives)
    for (const id of running) cluster.heartbeat(id, arrives)

    const leader = running.find((id) => {
      const { role, commitIndex } = cluster.node(id)
      return role === "leader" && commitIndex > endOfFirstLog
    })
    if (leader) return `✔ ${leader} takes over, and commits a write.`

    // Real timeouts are random, so a different server goes first in each round.
    const first = round % running.length
    const expiring = [...running.slice(first), ...running.slice(0, first)].filter((id) => !restarted.has(id))
    for (const id of expiring) cluster.handle(id, { type: "minimumElectionTimeout" })
    for (const id of expiring) {
      if (!restarted.has(id)) cluster.handle(id, { type: "electionTimeout" })
      cluster.deliver(arrives)
    }
  }
  return "✘ nothing is committed in 100 election timeouts."
}

console.log("n5 is down, and the leader, n1, reaches only n2. But n2, n3 and n4 reach each other.")
console.log("With project 7 alone:", describeRecovery([]))
console.log("With your chapter 6: ", describeRecovery(["prevote"]))
