/**
 * The lines that the workshop and an adapter exchange. docs/test-your-raft/protocol.md describes them for the adapter's
 * author.
 */

import * as z from "zod"
import type { ServerId } from "../../../projects/03-planning/contract.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { clip } from "../../lib/text/style.ts"
import { atLocation } from "../wrappers/wrap-raft.ts"

export type Disk = Readonly<Record<string, unknown>>

export type AdapterCall = { readonly id: ServerId } & (
  | { readonly call: "start"; readonly servers: readonly ServerId[]; readonly disk: Disk; readonly maxEntries: number }
  | { readonly call: "timeout" | "heartbeat" | "snapshot" }
  | { readonly call: "choose"; readonly choice: string }
  | { readonly call: "propose"; readonly command: string }
  | { readonly call: "receive"; readonly from: ServerId; readonly body: unknown }
)

const natural = z.int().min(0)

const message = z.strictObject({
  to: z.string(),
  type: z.enum([
    "RequestVote",
    "RequestVoteResponse",
    "AppendEntries",
    "AppendEntriesResponse",
    "InstallSnapshot",
    "InstallSnapshotResponse",
  ]),
  body: z.unknown().refine((body) => body !== undefined, "Required: the message itself, as any JSON value"),
  name: z.string().nullish(),
  text: z.string().nullish(),
})

const restore = z.strictObject({ index: natural.nullish(), commands: z.array(z.string().nullable()).nullable() })

const applied = z.union(
  [z.string(), z.null(), z.strictObject({ index: z.int(), command: z.string() }), restore],
  "Expected a command, {index, command} or {index, commands}",
)

/** Optional fields may be `null`, which is how many languages write an empty list. */
const reply = z.strictObject({
  role: z.enum(["follower", "candidate", "leader"]),
  term: z.int(),
  vote: z.string().nullish(),
  base: z.strictObject({ index: natural, term: z.int().nullish() }).nullish(),
  keep: natural.nullish(),
  log: z.array(z.tuple([z.int(), z.string().nullable()], "Expected [term, command]")).nullable(),
  commit: natural,
  apply: z.array(applied).nullish(),
  save: z.record(z.string(), z.unknown()).nullish(),
  send: z.array(message).nullish(),
  reset: z.boolean().nullish(),
  choices: z.array(z.string().min(1)).nullish(),
  note: z.string().nullish(),
  stale: z.boolean().nullish(),
  retire: z.boolean().nullish(),
})

const circumstances = { where: z.string().nullish(), note: z.string().nullish() }
const thrown = z.object({ error: z.string(), ...circumstances })
const hung = z.object({ hang: z.string(), ...circumstances })

export type Reply = z.infer<typeof reply>
export type Restore = z.infer<typeof restore>
export type MessageType = z.infer<typeof message>["type"]

interface AppliedCommand {
  readonly command: string
  readonly index?: number
}

/** A reply's `apply`, without no-op entries and snapshots. */
export function commandsApplied({ apply }: Reply): readonly AppliedCommand[] {
  const commands: AppliedCommand[] = []
  for (const item of apply ?? []) {
    if (typeof item === "string") commands.push({ command: item })
    else if (item && "command" in item) commands.push(item)
  }
  return commands
}

/** Why a call did not end with a state. */
export interface ServerFailure {
  readonly kind: "exception" | "hang" | "exit"
  readonly detail: string
  readonly where?: string | null | undefined
  readonly note?: string | null | undefined
}

/** What the server does, as in "it hangs: …". */
export function describeFailure({ kind, detail, where }: ServerFailure): string {
  const verb = { exception: "throws an exception", hang: "hangs", exit: "brings the program down" }[kind]
  return `${verb}: ${where ? atLocation(detail, where) : detail}`
}

/** The adapter does not follow the protocol. This says nothing about the Raft behind it. */
export class AdapterError extends UsageError {
  /** @param problem  what the program did, as in "exited with code 1" */
  constructor(call: string, problem: string, advice: string) {
    const lines = [`the adapter is at fault, not the Raft: it ${problem}`, `The call was: ${clip(call, 300)}`]
    super([...lines, `${advice} The protocol is in docs/test-your-raft/protocol.md.`].join("\n"))
  }
}

/** @throws AdapterError */
export function parseReply(call: string, line: string): Reply | ServerFailure {
  const json = parseJson(line)
  if (typeof json !== "object" || json === null) {
    const problem = `wrote a line that is not a JSON object: ${JSON.stringify(clip(line, 200))}`
    throw new AdapterError(call, problem, "Print everything except replies to standard error.")
  }

  const parsed = schemaFor(json).safeParse(json)
  if (!parsed.success) {
    const problem = `replied in the wrong shape: ${clip(line, 300)}\n${clip(z.prettifyError(parsed.error), 600)}`
    throw new AdapterError(call, problem, "Correct these fields.")
  }

  const { data } = parsed
  if ("error" in data) return { kind: "exception", detail: data.error, where: data.where, note: data.note }
  if ("hang" in data) return { kind: "hang", detail: data.hang, where: data.where, note: data.note }

  // The order of messages to different servers means nothing, and often comes from a hash table.
  data.send?.sort((a, b) => Number(a.to > b.to) - Number(a.to < b.to))
  return data
}

function schemaFor(json: object) {
  if ("error" in json) return thrown
  return "hang" in json ? hung : reply
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
