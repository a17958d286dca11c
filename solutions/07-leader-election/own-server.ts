import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { initialNode } from "#03-planning"
import type { Effect, Message, RaftEvent, RaftNode } from "../../projects/03-planning/contract.ts"
import type { Server, ServerOptions } from "../../projects/07-leader-election/given/own-server.ts"
import { step } from "./index.ts"

const heartbeatMs = 500
const minElectionMs = 1_500

/** Optional, rules 25 to 31. */
export function startServer({ id, ports, socket, clock, folder, print }: ServerOptions): Server {
  const file = join(folder, "state.json")
  let node: RaftNode = { ...initialNode(id, Object.keys(ports)), ...load(file) }
  let stopElectionTimer = startElectionTimer()

  function handle(event: RaftEvent): void {
    const { state, effects } = step(node, event)
    const hasChanged = state.role !== node.role || state.currentTerm !== node.currentTerm
    if (hasChanged) print(`${state.role} in term ${String(state.currentTerm)}`)
    node = state

    // Other servers rely on what a message says, even after this one crashes, so save before sending (Figure 2,
    // "State").
    save(file, node)
    for (const effect of effects) execute(effect)
  }

  function execute(effect: Effect): void {
    switch (effect.type) {
      case "send":
        socket.send(JSON.stringify(effect.message), ports[effect.message.to], "127.0.0.1")
        break
      case "resetElectionTimer":
        stopElectionTimer()
        stopElectionTimer = startElectionTimer()
        break
      case "apply":
        print(`applied ${String(effect.index)} ${JSON.stringify(effect.entry.command)}`)
        break
      case "refused":
        print(`refused: the leader is ${effect.leader ?? "unknown"}`)
        break
      case "accepted": // the entry may still be lost, so there is nothing to report
      case "needSnapshot": // this server discards no entries
    }
  }

  /** The delay is random, so that one server usually times out first (section 5.2). */
  function startElectionTimer(): () => void {
    const delay = minElectionMs * (1 + Math.random())
    return clock.every(delay, () => handle({ type: "electionTimeout" }))
  }

  clock.every(heartbeatMs, () => handle({ type: "heartbeatTimeout" }))
  socket.on("message", (bytes) => handle(JSON.parse(bytes.toString()) as Message))
  return { propose: (command) => handle({ type: "propose", command }) }
}

function save(file: string, { currentTerm, votedFor, log }: RaftNode): void {
  // A kill during the write spoils only the second file. Renaming happens completely or not at all.
  writeFileSync(`${file}.new`, JSON.stringify({ currentTerm, votedFor, log }))
  renameSync(`${file}.new`, file)
}

function load(file: string): Partial<RaftNode> {
  if (!existsSync(file)) return {}
  return JSON.parse(readFileSync(file, "utf8")) as Partial<RaftNode>
}
