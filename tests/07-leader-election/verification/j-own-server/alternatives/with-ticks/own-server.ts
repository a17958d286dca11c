/**
 * An alternative solution to project 7's own server, which the suite must accept (see `variants.diff`). It counts the
 * ticks of a single timer, and appends each change of its persistent state to a file.
 */
import { randomInt } from "node:crypto"
import * as fs from "node:fs"
import { decodeMessage, encodeMessage, initialNode, type Effect, type RaftEvent, type RaftNode } from "#03-planning"
import { step } from "#07-leader-election"
import type { Server, ServerOptions } from "../../../../../../projects/07-leader-election/given/own-server.ts"

const tickMs = 100
const persistentFields = ["currentTerm", "votedFor", "log"] as const

class TickingServer implements Server {
  readonly #options: ServerOptions
  readonly #journal: string
  #node: RaftNode
  #ticks = 0
  #electionTick = 0

  constructor(options: ServerOptions) {
    const { id, ports, socket, clock, folder } = options
    this.#options = options
    this.#journal = `${folder}/journal/${id}.jsonl`
    this.#node = initialNode(id, Object.keys(ports))

    fs.mkdirSync(`${folder}/journal`, { recursive: true })
    const lines = fs.readFileSync(this.#journal, { encoding: "utf8", flag: "a+" }).split("\n")
    for (const line of lines.slice(0, -1)) this.#node = { ...this.#node, ...(JSON.parse(line) as Partial<RaftNode>) }

    this.#postponeElection()
    clock.every(tickMs, () => this.#tick())
    socket.addListener("message", (bytes) => {
      const packet = decodeMessage(bytes)
      if ("term" in packet) this.#handle(packet)
    })
  }

  propose(command: string): void {
    this.#handle({ type: "propose", command })
  }

  #postponeElection(): void {
    // 15 to 30 ticks are 1,500 to 3,000 ms.
    this.#electionTick = this.#ticks + randomInt(15, 31)
  }

  #tick(): void {
    this.#ticks++
    if (this.#node.role === "leader" && this.#ticks % 5 === 0) this.#handle({ type: "heartbeatTimeout" })
    if (this.#ticks < this.#electionTick) return

    this.#postponeElection()
    this.#handle({ type: "electionTimeout" })
  }

  #handle(event: RaftEvent): void {
    const { state, effects } = step(this.#node, event)

    const changed = persistentFields.filter((field) => state[field] !== this.#node[field])
    const record = Object.fromEntries(changed.map((field) => [field, state[field]]))
    if (changed.length > 0) fs.appendFileSync(this.#journal, `${JSON.stringify(record)}\n`)

    for (const effect of effects) this.#execute(effect)
    this.#node = state
  }

  #execute(effect: Effect): void {
    const { socket, ports, print } = this.#options

    if (effect.type === "send") {
      const bytes = encodeMessage(effect.message)
      socket.send(bytes, 0, bytes.length, ports[effect.message.to], "127.0.0.1", () => undefined)
    } else if (effect.type === "resetElectionTimer") {
      this.#postponeElection()
    } else if (effect.type === "apply" && typeof effect.entry.command === "string") {
      print(`applied ${effect.index} ${effect.entry.command}`)
    } else {
      print(effect.type)
    }
  }
}

export const startServer = (options: ServerOptions): Server => new TickingServer(options)
