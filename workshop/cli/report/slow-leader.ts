/** Project 5 allows a leader that sends new entries only with its heartbeats. A student should know if theirs does. */
import { formatWarning } from "../../lib/text/style.ts"
import { loadReplication } from "../../raft/loader/loader.ts"
import type { CodeSource } from "../../test-runner/compile/code-source.ts"

const remark =
  "Your leader's messages after a `propose` don't have the new entry, so every write waits for the next heartbeat. That is allowed, but slow: see the first of the lesson's traps."

/** @param source  code that has passed project 5's suite, and so can be called without precautions */
export async function formatSlowLeader(source: CodeSource): Promise<readonly string[]> {
  const { initialNode, lead, step } = await loadReplication(source)

  const node = { ...initialNode("n1", ["n1", "n2"]), currentTerm: 1 }
  const leader = { ...node, ...lead(node).set }

  // A leader may wait until it has heard from a follower, before it sends entries to it.
  const { entries } = leader.log
  const reply = { type: "AppendEntriesResponse", from: "n2", to: "n1", term: 1, success: true } as const
  const { state } = step(leader, { ...reply, matchIndex: entries.length })

  const { effects } = step(state, { type: "propose", command: "new" })
  const messages = effects.flatMap((effect) => (effect.type === "send" ? [effect.message] : []))
  const sendsAtOnce = messages.some(
    (message) => message.type === "AppendEntries" && message.entries.some(({ command }) => command === "new"),
  )
  return sendsAtOnce ? [] : [formatWarning(remark)]
}
