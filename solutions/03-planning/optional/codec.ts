import * as z from "zod"
import type { Json, Packet } from "../../../projects/03-planning/contract.ts"

/** The format version. Increment it whenever the format changes, so that a server can detect incompatible packets. */
const version = 1

/** No legitimate packet is nested more deeply than this. Validating a deeper one could overflow the stack. */
const maxDepth = 100

const maxReportedProblems = 5

const natural = z.int().nonnegative()
const envelope = { from: z.string().min(1), to: z.string().min(1), term: natural }
const ping = { from: z.string().min(1), to: z.string().min(1), nonce: z.number() }

// The value comes from JSON.parse, so it is valid JSON. We only need to check that it is present.
const command = z.custom<Json>((value) => value !== undefined, "missing")

/** Checks that a value of unknown type is a `Packet`, as defined in the contract. */
const packet: z.ZodType<Packet> = z.discriminatedUnion("type", [
  z.object({
    type: z.literal("AppendEntries"),
    ...envelope,
    prevLogIndex: natural,
    prevLogTerm: natural,
    entries: z.array(z.object({ term: natural, command })),
    leaderCommit: natural,
  }),
  z.object({
    type: z.literal("AppendEntriesResponse"),
    ...envelope,
    success: z.boolean(),
    matchIndex: natural,
    conflict: z.object({ term: natural.nullable(), index: natural }).exactOptional(),
  }),
  z.object({ type: z.literal("RequestVote"), ...envelope, lastLogIndex: natural, lastLogTerm: natural }),
  z.object({ type: z.literal("RequestVoteResponse"), ...envelope, voteGranted: z.boolean() }),
  z.object({ type: z.enum(["Ping", "Pong"]), ...ping }),
])

export function encodeMessage(message: Packet): Uint8Array {
  return Buffer.from(JSON.stringify({ v: version, ...message }), "utf8")
}

/** Optional, rules 14 to 18. */
export function decodeMessage(bytes: Uint8Array): Packet {
  const json = parse(bytes)
  if (typeof json !== "object" || json === null || Array.isArray(json)) {
    throw new Error(`invalid packet: expected a JSON object, got ${kindOf(json)}`)
  }
  if (isDeeper(json, maxDepth)) throw new Error(`invalid packet: nested more than ${String(maxDepth)} levels deep`)

  const v: unknown = "v" in json ? json.v : undefined
  if (v !== version) {
    throw new Error(`v: this packet has version ${display(v)}; this server supports only version ${String(version)}`)
  }

  const checked = packet.safeParse(json)
  if (checked.success) return checked.data

  const problems = checked.error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`)
  throw new Error(`invalid packet: ${problems.slice(0, maxReportedProblems).join("; ")}`)
}

/** Names the type of a JSON value that is not an object. */
function kindOf(json: unknown): string {
  if (json === null) return "null"
  return Array.isArray(json) ? "a list" : `a ${typeof json}`
}

function parse(bytes: Uint8Array): unknown {
  let text: string
  try {
    text = new TextDecoder("utf-8", { fatal: true }).decode(bytes)
  } catch (error) {
    throw new Error("invalid packet: not UTF-8", { cause: error })
  }

  try {
    return JSON.parse(text)
  } catch (error) {
    throw new Error(`invalid packet: not JSON: ${String(error)}`, { cause: error })
  }
}

function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== "object" || value === null) return false
  return levels === 0 || Object.values(value).some((part) => isDeeper(part, levels - 1))
}

function display(value: unknown): string {
  return value === undefined ? "(none)" : JSON.stringify(value).slice(0, 40)
}
