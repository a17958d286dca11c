/** Connects several replicas under test, so that they form a cluster. */
import { assertTrue, assertEqual, show, requireUsage } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import { electionTimeout, heartbeatTimeout, request } from "../../../support/inputs.ts"
import { servers } from "../../../support/raft/build.ts"
import { minimumElectionTimeout } from "../inputs.ts"
import { project } from "../project.ts"
import { TestReplica, type TestReplicaOptions } from "./replicas.ts"

/**
 * Replicas with all chapters, and a network that delivers every message between those that are up. Unlike
 * `DiskCluster`, it needs no storage, checks rule 57 in every batch (see `TestReplica`), and lets a server come back
 * without the log that it acknowledged.
 */
export class ReplicaCluster {
  readonly up = new Map<ServerId, TestReplica>()
  readonly n1: TestReplica
  readonly #options: TestReplicaOptions

  /** Starts `size` voters, elects n1, and lets it commit its whole log. */
  constructor({ size, ...options }: TestReplicaOptions & { readonly size: number }) {
    requireUsage(Number.isInteger(size), "new ReplicaCluster({ size: 3 })")
    this.#options = { chapters: project.chapters, voters: servers(size), ...options }
    for (const id of servers(size)) this.start(id).handle(minimumElectionTimeout)

    this.n1 = this.start("n1")
    this.n1.handleTogether(minimumElectionTimeout, electionTimeout)
    this.heartbeatRounds(3)
  }

  /** Starts a server on an empty disk. */
  start(id: ServerId, more: TestReplicaOptions = {}): TestReplica {
    const server = new TestReplica(id, { ...this.#options, ...more })
    this.up.set(id, server)
    return server
  }

  /**
   * Delivers the messages that have been sent so far.
   * @returns whether there were any
   */
  deliver(): boolean {
    const messages = [...this.up.values()].flatMap(({ sent }) => sent.splice(0))
    for (const message of messages) this.up.get(message.to)?.handle(message)
    return messages.length > 0
  }

  /** Fires n1's heartbeat timer, and delivers messages until there are none left, or for 200 rounds. */
  heartbeatRounds(times: number): void {
    for (let i = 0; i < times; i++) {
      this.n1.handle(heartbeatTimeout)
      for (let round = 0; round < 200; round++) {
        const hadMessages = this.deliver()
        if (!hadMessages) break
      }
    }
  }

  /**
   * Gives a server an admin command, and lets 20 heartbeats pass.
   * @returns the only reply, or `ERR` if that is an error
   */
  adminCommand(line: string, server = this.n1): string {
    const { length } = server.replies
    server.handle(request("operator", `RAFT ${line}`))
    this.heartbeatRounds(20)

    const replies = server.replies.slice(length).map(({ reply }) => reply)
    const [reply] = replies
    assertEqual(replies.length, 1, `RAFT ${line}, then 20 heartbeats: the number of replies`)
    if (reply?.type === "bulk") return reply.value
    return reply?.type === "error" ? "ERR" : show(reply)
  }

  /** The admin command gets an error, and changes neither n1's log nor its role. */
  assertRefuses(line: string, scenario: string, server = this.n1): void {
    const { log, role } = this.n1.node
    assertEqual(this.adminCommand(line, server), "ERR", `${scenario}; RAFT ${line}: the reply`)
    assertEqual([this.n1.node.log, this.n1.node.role], [log, role], `${scenario}; RAFT ${line}: n1's log and role`)
  }

  /** The admin command gets a reply that is not an error, which is returned. */
  assertAccepts(line: string, scenario: string): string {
    const reply = this.adminCommand(line)
    assertTrue(reply !== "ERR", { scenario: `${scenario}; RAFT ${line}`, expected: "a bulk string", got: "an error" })
    return reply
  }

  get leaders(): readonly ServerId[] {
    return [...this.up].filter(([, { node }]) => node.role === "leader").map(([id]) => id)
  }
}
