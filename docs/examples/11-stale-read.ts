// Two ways to get a stale read out of a leader. In both, a client reads x after it has been told that x is 2.
import type { FullMessage } from "../../projects/11-the-rest-of-raft/contract.ts"
import { ScriptedCluster, within } from "./11-scripted-cluster.ts"

/** Starts a cluster in which n1 leads and x is 1, and prints the result of every read. */
function start(): ScriptedCluster {
  const cluster = new ScriptedCluster(["reads"], ["n1", "n2", "n3"])
  const valueOfX = new Map<string, number>()

  cluster.onEffect = (id, effect) => {
    if (effect.type === "apply" && typeof effect.entry.command === "number") valueOfX.set(id, effect.entry.command)
    if (effect.type === "notReadable") console.log(`  ✔ ${id} refuses the read.`)
    if (effect.type !== "readable") return

    const x = valueOfX.get(id)
    console.log(x === 2 ? `  ✔ ${id} answers: x is 2.` : `  ✘ ${id} answers: x is ${x}.`)
  }

  cluster.elect("n1")
  cluster.commit("n1", 1)
  cluster.heartbeat("n1")
  return cluster
}

function readFromOldLeader(): void {
  const cluster = start()
  cluster.elect("n2", within("n2", "n3"))
  cluster.commit("n2", 2, within("n2", "n3"))
  console.log("n1 leads, and x is 1. n1 is cut off. n2 is elected, and commits x=2.")

  console.log("A client reads x from n1.")
  cluster.handle("n1", { type: "read", read: 1 })
  cluster.heartbeat("n1", () => false)
  if (cluster.node("n1").reading.waiting.length > 0) console.log("  ✔ n1 holds the read back.")
}

function readFromNewLeader(): void {
  const cluster = start()

  // n2 stores the entry, but never hears that it is committed.
  const { commitIndex } = cluster.node("n1")
  const isNews = (message: FullMessage): boolean => "leaderCommit" in message && message.leaderCommit > commitIndex
  cluster.commit("n1", 2, (message) => within("n1", "n2")(message) && !isNews(message))
  console.log("n1 leads, and x is 1. n1 commits x=2 with n2's copy, tells the client, and crashes.")

  // n2's first entries are lost, so that the read is confirmed before they are committed.
  const isNoAppend = ({ type }: { readonly type: string }): boolean => type !== "AppendEntries"
  cluster.elect("n2", (message) => within("n2", "n3")(message) && isNoAppend(message))
  console.log("n2 is elected. A client reads x from n2.")
  cluster.handle("n2", { type: "read", read: 1 })
  cluster.deliver((message) => within("n2", "n3")(message) && isNoAppend(message))
  for (let i = 0; i < 5; i++) cluster.heartbeat("n2", within("n2", "n3"))
}

if (process.argv[2] === "new-leader") readFromNewLeader()
else readFromOldLeader()
