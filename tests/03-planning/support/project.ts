/**
 * The tests call project 3 through the wrapper below, which checks the type of every result.
 * This file also has sample packets.
 */
import * as z from "zod"
import { anything, objectWith, promiseOf, returns, subject } from "#suite"
import type { AppendEntries, Packet, Project, RaftNode } from "../../../projects/03-planning/contract.ts"
import { servers } from "../../support/raft/build.ts"
import { byteArray, close, node } from "../../support/shapes.ts"

const address = z.object({ host: z.string(), port: z.number() })

const peer = z.object({ id: z.string(), address, connected: z.boolean(), queued: z.number(), dropped: z.number() })
const net = objectWith("net", { send: returns(anything), peers: returns(z.array(peer), "sampled"), close })
const command = z.object({ usage: z.string(), help: z.string(), run: z.function() })

export const project = subject<Project>({
  compose: returns(z.function()),
  isMessage: returns(z.boolean()),
  initialNode: returns(node),
  isQuorum: returns(z.boolean()),
  others: returns(z.array(z.string())),
  describe: returns(z.string()),
  parseCluster: returns(z.record(z.string(), z.object({ raft: address, client: address }))),
  encodeMessage: returns(byteArray),
  decodeMessage: returns(z.looseObject({ type: z.string() }).describe("a packet")),
  startRaftNet: returns(promiseOf(net)),
  netCommands: returns(z.object({ commands: z.record(z.string(), command), onPing: z.function() })),
  runLine: returns(promiseOf(z.string())),
})

/** A new server `n1` in a cluster of `n1`, `n2` and `n3`, created by the project under test. */
export const newNode = (): RaftNode => project.initialNode("n1", servers(3))

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)

/** Encodes `packet` with the project under test and parses the result as JSON. */
export const wireOf = (packet: Packet): unknown => JSON.parse(new TextDecoder().decode(project.encodeMessage(packet)))

export const append: AppendEntries = {
  type: "AppendEntries",
  from: "n1",
  to: "n2",
  term: 3,
  prevLogIndex: 7,
  prevLogTerm: 2,
  entries: [
    { term: 2, command: null },
    { term: 3, command: { put: ["x", 1, true] } },
    { term: 3, command: "grüß dich €" },
  ],
  leaderCommit: 6,
}

const answer = { type: "AppendEntriesResponse", from: "n2", to: "n1", term: 3 } as const
export const success: Packet = { ...answer, success: true, matchIndex: 9 }
export const refusal: Packet = { ...answer, success: false, matchIndex: 0, conflict: { term: 1, index: 4 } }

export const voteRequest: Packet = {
  type: "RequestVote",
  from: "n3",
  to: "n1",
  term: 4,
  lastLogIndex: 9,
  lastLogTerm: 3,
}
export const vote: Packet = { type: "RequestVoteResponse", from: "n1", to: "n3", term: 4, voteGranted: true }

/** One packet of each kind, with all of its possible fields. */
export const packets: readonly Packet[] = [
  append,
  refusal,
  voteRequest,
  vote,
  { type: "Ping", from: "n1", to: "n2", nonce: 17 },
  { type: "Pong", from: "n2", to: "n1", nonce: 17 },
]
