import { createHash } from "node:crypto"
import { lastIndex, lastTerm } from "#04-the-log"
import type { RaftNode } from "../../03-planning/contract.ts"
import type { Summary, TraceEvent } from "../contract.ts"

const linesPerBatch = 256

/** Provided. Writes one line per event and hashes the lines. */
export class Trace {
  readonly #onLine: ((line: string) => void) | undefined
  readonly #hash = createHash("sha256")
  /** Lines not yet hashed. Hashing them in batches is several times faster. */
  #lines: string[] = []

  constructor(onLine: ((line: string) => void) | undefined) {
    this.#onLine = onLine
  }

  write(event: TraceEvent): void {
    const line = JSON.stringify(event)
    this.#onLine?.(line)

    this.#lines.push(line)
    if (this.#lines.length >= linesPerBatch) this.#flush()
  }

  /** Returns the hash of all lines, each followed by a line feed. After this call, nothing more can be written. */
  digest(): string {
    this.#flush()
    return this.#hash.digest("hex")
  }

  #flush(): void {
    if (this.#lines.length > 0) this.#hash.update(this.#lines.join("\n") + "\n")
    this.#lines = []
  }
}

/** Provided. Returns the most important fields of a server's state. */
export function summary({ role, currentTerm, votedFor, log, commitIndex }: RaftNode): Summary {
  return {
    role,
    term: currentTerm,
    votedFor,
    lastIndex: lastIndex(log),
    lastTerm: lastTerm(log),
    commitIndex,
  }
}

/**
 * Provided. Whether a step changed the server's state, and so needs a line in the trace. Heartbeats and their replies
 * usually do not.
 */
export function isWorthALine(before: RaftNode, after: RaftNode): boolean {
  if (before === after) return false
  return (Object.keys(after) as (keyof RaftNode)[]).some((field) => before[field] !== after[field])
}
