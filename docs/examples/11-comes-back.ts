// A follower is cut off for five election timeouts, and then comes back. With chapter 6, the leader should not notice.
import type { Chapter } from "../../projects/11-the-rest-of-raft/contract.ts"
import { ScriptedCluster, within } from "./11-scripted-cluster.ts"

function describeLeader(chapters: readonly Chapter[]): string {
  const cluster = new ScriptedCluster(chapters, ["n1", "n2", "n3"])
  cluster.elect("n1")

  for (let i = 0; i < 5; i++) {
    cluster.handle("n3", { type: "minimumElectionTimeout" })
    cluster.handle("n3", { type: "electionTimeout" })
    cluster.heartbeat("n1", within("n1", "n2"))
  }
  const termOfN3 = cluster.node("n3").currentTerm

  // Unless n3 accepts n1's heartbeat, its timer expires once more, and this time its messages arrive.
  cluster.heartbeat("n1")
  if (cluster.node("n3").leader !== "n1") cluster.elect("n3")

  const outcome = cluster.node("n1").role === "leader" ? "n1 still leads" : "n1 steps down"
  return `n3 comes back in term ${termOfN3}, and ${outcome}.`
}

console.log("n1 leads term 1. n3 is cut off, and its election timer expires five times.")
console.log("With project 7 alone:", describeLeader([]))
console.log("With your chapter 6: ", describeLeader(["prevote"]))
