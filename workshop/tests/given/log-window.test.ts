/** Tests that project 10's Raft gets only the end of a long log, and that nobody else can tell. */
import { expect, test } from "vitest"
import type { Cluster, Entry, Log, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Input, Replica } from "../../../projects/10-the-system/contract.ts"
import { LogWindow } from "../../../projects/10-the-system/given/log-window.ts"
import { WholeLog } from "../../../projects/10-the-system/given/whole-log.ts"
import type * as Planning from "../../../solutions/03-planning/index.ts"
import type * as Replicas from "../../../solutions/10-the-system/replica.ts"
import { loadWithReference } from "../helpers/load-code.ts"

const { initialNode, startReplica, handleAll } = await loadWithReference<typeof Planning & typeof Replicas>([
  "solutions/03-planning/index.ts",
  "solutions/10-the-system/replica.ts",
])

const ids = ["n1", "n2", "n3"]
const address = { host: "127.0.0.1", port: 1 }
const cluster: Cluster = Object.fromEntries(ids.map((id) => [id, { raft: address, client: address }]))

const logOf = (entries: readonly Entry[]): Log => ({ base: { index: 0, term: 0 }, entries })
const noOps = (count: number, term = 1): readonly Entry[] => new Array<Entry>(count).fill({ term, command: null })

class Server {
  replica: Replica<string>
  onSave: (after: RaftNode) => void = () => undefined
  /** How many entries Raft was last given. */
  windowLength = 0
  readonly #window: LogWindow

  constructor(id: string, length: number) {
    const log = logOf(noOps(length))
    const node: RaftNode = { ...initialNode(id, ids), currentTerm: 1, log, commitIndex: length, lastApplied: length }
    this.replica = startReplica(node)
    this.#window = new LogWindow(node)
  }

  handle(input: Input<string>) {
    const { replica, outputs } = this.#window.handle(this.replica, [input], (windowed) => {
      this.windowLength = windowed.node.log.entries.length
      return handleAll(cluster, windowed, [input])
    })

    this.replica = replica
    for (const output of outputs) {
      if (output.type === "save") this.onSave(output.after)
    }
    return outputs.flatMap((output) => (output.type === "send" ? [output.message] : []))
  }
}

/** Gives a server an input, and delivers all messages that follow among the servers that are up. */
function deliver(up: readonly Server[], to: Server, input: Input<string>): void {
  const messages = to.handle(input)
  for (const message of messages) {
    const receiver = up.find(({ replica }) => replica.node.id === message.to)
    messages.push(...(receiver?.handle(message) ?? []))
  }
}

const write: Input<string> = {
  type: "request",
  client: "ada",
  request: { type: "plain", command: { name: "INCR", args: ["visits"] } },
}

test("a follower that is far behind does not make the window grow, and catches up when it returns", () => {
  const n1 = new Server("n1", 2_500)
  const n2 = new Server("n2", 2_500)
  const n3 = new Server("n3", 2_500)
  deliver([n1, n2, n3], n1, { type: "electionTimeout" })

  for (let i = 0; i < 1_200; i++) deliver([n1, n2], n1, write)

  expect(n1.windowLength).toBeLessThan(1_010)
  expect(n2.windowLength).toBeLessThan(1_010)
  expect(n1.handle(write).map(({ to }) => to)).toEqual(["n2"])

  deliver([n1, n2, n3], n1, { type: "heartbeatTimeout" })
  expect([...n3.replica.node.log.entries]).toEqual([...n1.replica.node.log.entries])
  expect(n3.replica.node.log.entries.length).toBeGreaterThan(3_700)
})

test("a log that a journal keeps stays as it was, even when a new leader overwrites its end", () => {
  const n1 = new Server("n1", 1_500)
  const n2 = new Server("n2", 1_500)
  const n3 = new Server("n3", 1_500)
  const saved: { readonly kept: Log; readonly copy: readonly Entry[] }[] = []
  n1.onSave = ({ log }) => saved.push({ kept: log, copy: [...log.entries] })

  deliver([n1, n2, n3], n1, { type: "electionTimeout" })
  deliver([n1, n2, n3], n1, write)
  deliver([n1], n1, write)
  deliver([n1], n1, write)
  deliver([n2, n3], n2, { type: "electionTimeout" })
  deliver([n1, n2, n3], n2, write)

  expect(n1.replica.node.log.entries.at(-1)?.term).toBe(3)
  expect([...n1.replica.node.log.entries]).toEqual([...n2.replica.node.log.entries])
  for (const { kept, copy } of saved) {
    expect(kept.base).toEqual({ index: 0, term: 0 })
    expect([...kept.entries]).toEqual(copy)
  }
})

test("the entries of an earlier log behave like an array of their own length", () => {
  const whole = new WholeLog(logOf(noOps(2)))
  const base = { index: 2, term: 1 }
  const { entries } = whole.update({ base, entries: noOps(1, 2) })
  whole.update({ base, entries: noOps(3, 2) })

  const expected = [...noOps(2), ...noOps(1, 2)]
  expect(Array.isArray(entries)).toBe(true)
  expect(entries[3]).toBeUndefined()
  expect(entries.slice(1)).toEqual(expected.slice(1))
  expect(Object.keys(entries)).toEqual(["0", "1", "2"])
  expect(JSON.stringify(entries)).toBe(JSON.stringify(expected))
})
