/** The data and the commands that the live cluster's page (`lab --cluster`) exchanges with its HTTP backend. */
import * as z from "zod/mini"
import type { Health } from "../../raft/cluster/local-cluster.ts"

/** A server's state from `since` until the next period begins. */
export interface Period {
  readonly since: number
  readonly health: Health
  /** Whether it is isolated from the other servers. Clients can still reach it. */
  readonly isPartitioned: boolean
  readonly role: string | null
  readonly term: number
}

export interface ServerData {
  readonly id: string
  readonly port: number
  readonly lastIndex: number
  /** The terms of the last entries, as far as the server reports them. */
  readonly lastTerms: readonly number[]
  readonly commitIndex: number
  readonly periods: readonly Period[]
  /** The last lines of its output, if it exited without being killed. */
  readonly lastLines: readonly string[]
}

/** A command that the reader has typed, with its reply. */
export interface Exchange {
  readonly line: string
  /** `null` while it is awaited. */
  readonly answer: string | null
}

/** The data for the live cluster page. All of it is sent several times a second. */
export interface ClusterData {
  /** The label that says whose servers are running. */
  readonly label: string
  /** The current time. All times are in milliseconds since the start. */
  readonly now: number
  readonly servers: readonly ServerData[]
  /** Samples over time. Each says how long each client had been waiting for a reply, in milliseconds. */
  readonly waits: readonly { readonly at: number; readonly times: readonly number[] }[]
  /** How many of the clients' requests have got a reply. */
  readonly answered: number
  /** How many of those replies have been checked for linearizability. */
  readonly checked: number
  /** The latest of the reader's own commands, the newest first. */
  readonly exchanges: readonly Exchange[]
  /** `working`: clients are running. `checking`: they have stopped. Any other value is the result. */
  readonly end: "working" | "checking" | "passed" | { readonly violation: string }
}

/** How long data is kept and shown, in milliseconds. */
export const historyLength = 60_000

export const clusterCommand = z.object({
  command: z.enum(["kill", "pause", "start", "cut off", "connect", "heal", "check", "resume", "send"]),
  /** The server's id or, for `send`, the command to send. */
  argument: z.string(),
})

export type ClusterCommand = z.infer<typeof clusterCommand>
