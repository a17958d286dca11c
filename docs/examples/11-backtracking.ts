// Counts the refusals that it takes to repair a follower with 1,000 wrong entries, with and without chapter 2.
import type { Chapter } from "../../projects/11-the-rest-of-raft/contract.ts"
import { ScriptedCluster, within } from "./11-scripted-cluster.ts"

function countRefusals(chapters: readonly Chapter[]): number {
  const cluster = new ScriptedCluster(chapters, ["n1", "n2", "n3"])

  // n3 leads term 1, but is cut off while it accepts its commands.
  cluster.elect("n3")
  for (let i = 0; i < 1000; i++) cluster.propose("n3", "never committed", () => false)

  // The others go on without it, and change their leader once more.
  cluster.elect("n2", within("n1", "n2"))
  for (let i = 0; i < 1000; i++) cluster.commit("n2", "committed", within("n1", "n2"))
  cluster.elect("n1", within("n1", "n2"))

  let refusals = 0
  cluster.onEffect = (_, effect) => {
    if (effect.type === "send" && effect.message.type === "AppendEntriesResponse" && !effect.message.success) refusals++
  }
  for (let i = 0; i < 2000 && !cluster.node("n1").matchIndex.n3; i++) cluster.heartbeat("n1")
  return refusals
}

console.log("refusals with project 5 alone:", countRefusals([]))
console.log("refusals with fast backtracking:", countRefusals(["backtracking"]))
