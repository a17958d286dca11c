/** Provided: the format of a journal, which has a line of JSON for each save. It never touches a file. */
import { join } from "node:path"
import * as z from "zod"
import type { Entry, Index, Json, ServerId, Term } from "../../03-planning/contract.ts"
import type { JournalOptions } from "../contract.ts"

/** What one save has to record. */
export interface Change {
  readonly currentTerm: Term
  readonly votedFor: ServerId | null
  /** `entries` replaces all entries from this index onwards. */
  readonly from: Index
  readonly entries: readonly Entry[]
}

/** A complete line of a journal. */
export interface Line {
  /** Counted from 1. */
  readonly number: number
  readonly text: string
  /** `null` if the line is damaged: it is not JSON, or a field is missing or has an impossible value. */
  readonly change: Change | null
}

const natural = z.int().nonnegative()
/** A command may be any JSON, and is taken as it is. `z.json()` would drop a key named `__proto__`. */
const command = z.custom<Json>((value) => value !== undefined)
const lineSchema = z.strictObject({
  currentTerm: natural,
  votedFor: z.string().nullable(),
  from: z.int().positive(),
  entries: z.array(z.strictObject({ term: natural, command })),
})

const advice = `Leave this server stopped, and do not use --new: see "Project 10" in docs/reference/operating.md`

/** Returns the bytes of the line that records a change, with its line ending. */
export function encodeLine({ currentTerm, votedFor, from, entries }: Change): Buffer {
  return Buffer.from(`${JSON.stringify({ currentTerm, votedFor, from, entries })}\n`)
}

/**
 * Returns the complete lines of a journal, and their `length` in bytes. Whatever follows the last line ending is in
 * neither.
 */
export function decodeLines(bytes: Buffer): { readonly lines: readonly Line[]; readonly length: number } {
  const lines: Line[] = []
  let length = 0

  // Each line is decoded by itself, because a whole journal can be longer than a string may be.
  for (let end = bytes.indexOf("\n"); end !== -1; end = bytes.indexOf("\n", length)) {
    const text = bytes.toString("utf8", length, end)
    lines.push({ number: lines.length + 1, text, change: parseChange(text) })
    length = end + 1
  }

  return { lines, length }
}

/** Returns an error that tells the operator which line of which file cannot be used, and what to do. */
export function damagedLine({ where, id }: JournalOptions, { number, text }: Line): Error {
  const file = join(where, `${id}.journal`)
  return new Error(`${file}, line ${String(number)}: invalid journal record: ${text.slice(0, 80)}. ${advice}`)
}

function parseChange(text: string): Change | null {
  const saved = lineSchema.safeParse(parseJson(text))
  return saved.success ? saved.data : null
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown
  } catch {
    return undefined
  }
}
