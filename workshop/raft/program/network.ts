/**
 * The messages of a Raft behind `--program`. The tools may reorder and copy any message. With `--ordered` or
 * `--no-duplicates`, messages are numbered, and those that such a network would not deliver are discarded when they
 * arrive.
 */

import type { Effect, Message, RaftEvent, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import { clip } from "../../lib/text/style.ts"
import type { Assumptions } from "./assumptions.ts"
import type { ProgramNode } from "./program-node.ts"
import type { MessageType, Reply } from "./protocol.ts"

/**
 * A program's message. It has a type, a sender, a receiver and a term like the course's messages, but none of the other
 * fields.
 */
interface ProgramMessage extends Pick<Message, "from" | "to" | "term"> {
  readonly type: MessageType
  readonly name: string
  readonly text: string
  readonly body: unknown
  /**
   * With `--ordered` or `--no-duplicates`: the message's number among those from its sender to its receiver, from 1.
   */
  readonly serial?: number
}

/** Which serial numbers one server has sent and received. This record is kept when the server restarts. */
export interface Traffic {
  /** The last serial number sent to each server. */
  readonly sent: Readonly<Record<ServerId, number>>
  /** For each sender, a bit set in which bit N is 1 if the message with serial number N has been received. */
  readonly received: Readonly<Record<ServerId, bigint>>
}

export const noTraffic: Traffic = { sent: {}, received: {} }

export function isDiscarded(event: RaftEvent, { received }: Traffic, { ordered }: Assumptions): boolean {
  if (!("from" in event && "serial" in event)) return false

  const thisAndLater = (received[event.from] ?? 0n) >> BigInt(Number(event.serial))
  const isDuplicate = (thisAndLater & 1n) === 1n
  const isOvertaken = thisAndLater > 1n
  return isDuplicate || (ordered && isOvertaken)
}

const highestBit = (bits: bigint): number => bits.toString(2).length - 1

/** Returns the fields of a `ProgramNode` from which `isPossible` tells whether a crash or a delivery is allowed. */
export function limitsFor(
  { received }: Traffic,
  { ordered, restarts }: Assumptions,
): Pick<ProgramNode, "canCrash" | "lastHeard"> {
  const last = ordered ? Object.entries(received).map(([from, bits]) => [from, highestBit(bits)] as const) : []
  return { canCrash: restarts, lastHeard: Object.fromEntries(last) }
}

/** Records the message that a server has received, and numbers those that it sends. Takes its state after the call. */
export function trafficAfter(
  traffic: Traffic,
  event: RaftEvent | null,
  { id: from, currentTerm: term }: RaftNode,
  { send }: Reply,
  { ordered, duplicates }: Assumptions,
): { readonly traffic: Traffic; readonly sends: readonly Effect[] } {
  const received = { ...traffic.received }
  if (event && "from" in event && "serial" in event) {
    const bit = 1n << BigInt(Number(event.serial))
    received[event.from] = (received[event.from] ?? 0n) | bit
  }

  const sent = { ...traffic.sent }
  const sends = (send ?? []).map(({ to, type, name, text, body }) => {
    const message = { type, from, to, term, name: name ?? type, text: text ?? describeBody(body), body }
    if (duplicates && !ordered) return toEffect(message)

    const serial = (sent[to] ?? 0) + 1
    sent[to] = serial
    return toEffect({ ...message, serial })
  })

  return { traffic: { sent, received }, sends }
}

/**
 * Wraps a program's message in a `send` effect. The cast is safe, because the tools look only at a message's type,
 * sender and receiver, and code that displays a message uses its `text`.
 */
const toEffect = (message: ProgramMessage): Effect => ({ type: "send", message: message as unknown as Message })

const maxBodyLength = 160

/** Turns `{"term":2,"ok":true}` into `term: 2, ok: true`. */
function describeBody(body: unknown): string {
  if (typeof body === "string") return clip(body, maxBodyLength)

  const bare = JSON.stringify(body).replace(/^{|}$|"/g, "")
  const spaced = bare.replace(/[,:]/g, "$& ")
  return clip(spaced, maxBodyLength)
}
