// A follower gets a snapshot of entries 1 to 3, although it has entries 1 to 5 already. Leaders differ in what they
// send and when, so this example writes n1's messages itself.
import { entriesFrom, lastIndex, termAt } from "#04-the-log"
import { ScriptedCluster, within } from "./11-scripted-cluster.ts"

const cluster = new ScriptedCluster(["snapshots"], ["n1", "n2", "n3"])
const endOf = (id: string): number => lastIndex(cluster.node(id).log)
const fromN1 = { from: "n1", term: 1 }

/** Gives a follower the first `count` entries of n1's log, and returns its replies, which have not arrived yet. */
function sendEntries(to: string, count: number) {
  const entries = entriesFrom(cluster.node("n1").log, 1, count)
  cluster.handle(to, {
    type: "AppendEntries",
    ...fromN1,
    to,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries,
    leaderCommit: 0,
  })
  return cluster.inFlight.splice(0)
}

const nothingArrives = (): boolean => false

cluster.elect("n1")
for (const command of ["a", "b", "c", "d", "e"]) cluster.propose("n1", command, nothingArrives)

const delayed = sendEntries("n3", endOf("n1"))
for (const reply of sendEntries("n2", endOf("n1") - 2)) cluster.handle("n1", reply)
console.log(`n1 leads. n2 stores ${endOf("n2")} of its entries. n3 stores ${endOf("n3")}, but its replies are delayed.`)

cluster.handle("n1", { type: "compact", index: cluster.node("n1").lastApplied, data: "abc" })
const { snapshot } = cluster.node("n1")
console.log(`n1 compacts up to entry ${snapshot.lastIncludedIndex}, and sends n3 the snapshot.`)
cluster.handle("n3", { type: "InstallSnapshot", ...fromN1, to: "n3", ...snapshot, offset: 0, done: true })
console.log(`n3's log now ends at entry ${endOf("n3")}.`)

for (const reply of delayed) cluster.handle("n1", reply)
cluster.deliver(nothingArrives)
const committed = cluster.node("n1").commitIndex
console.log(`n3's replies arrive, so n1 commits up to entry ${committed}. Then n1 crashes.`)

cluster.elect("n2", within("n2", "n3"))
if (cluster.node("n2").role !== "leader") cluster.elect("n3", within("n2", "n3"))
const leader = cluster.node("n2").role === "leader" ? "n2" : "n3"
console.log(`${leader} is elected, with a log that ends at entry ${endOf(leader)}.`)

const hasLastCommitted = termAt(cluster.node(leader).log, committed) === fromN1.term
console.log(hasLastCommitted ? "✔ Nothing is lost." : "✘ Committed entries are lost.")
