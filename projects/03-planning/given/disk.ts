/**
 * Provided: stores a console server's persistent state in the simplest possible way. Project 11 does it
 * properly.
 */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { z } from "zod"
import type { RaftNode, ServerId } from "../contract.ts"

const persistent = z.object({
  currentTerm: z.int().nonnegative(),
  votedFor: z.string().nullable(),
  log: z.object({
    base: z.object({ index: z.int(), term: z.int() }),
    entries: z.array(z.object({ term: z.int(), command: z.json() })),
  }),
})

/** The fields that Figure 2 lists as persistent state on all servers. */
export type Persistent = Pick<RaftNode, "currentTerm" | "votedFor" | "log">

/** Stores the state in a single file, which is rewritten on every change. */
export class Disk {
  readonly #file: string

  /** @param name  the project's folder name; each project's state is stored separately */
  constructor(name: string, id: ServerId) {
    this.#file = join(import.meta.dirname, "..", "..", ".workshop", "console", name, `${id}.json`)
  }

  /** Returns the last saved state, or undefined if nothing was saved or the file cannot be read. */
  load(): Persistent | undefined {
    try {
      return persistent.parse(JSON.parse(readFileSync(this.#file, "utf8")))
    } catch {
      return undefined
    }
  }

  save({ currentTerm, votedFor, log }: Persistent): void {
    mkdirSync(dirname(this.#file), { recursive: true })
    writeFileSync(`${this.#file}.new`, JSON.stringify({ currentTerm, votedFor, log }))
    renameSync(`${this.#file}.new`, this.#file) // a crash here leaves either the old file or the new one
  }
}
