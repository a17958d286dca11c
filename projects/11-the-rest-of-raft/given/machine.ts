// Provided. Project 10's state machine as this project uses it, with helpers to turn its state into a snapshot and
// back, and to classify requests.

import { machine } from "#10-the-system"
import * as z from "zod"
import type { Json } from "../../03-planning/contract.ts"
import type { StateMachine } from "../../06-consensus/contract.ts"
import type { MachineState, Request, RespValue } from "../../10-the-system/contract.ts"
import type { Limits, AdminCommand } from "../contract.ts"
import { isConfiguration } from "./configuration.ts"
import { requireOwnLayout } from "./internal/store-layout.ts"

/** Project 10's machine, wrapped to ignore configuration changes. */
export const fullMachine: StateMachine<MachineState, RespValue | null> = {
  initial: machine.initial,
  apply: (state, command: Json) => (isConfiguration(command) ? { state, result: null } : machine.apply(state, command)),
}

/**
 * The maximum size of the store, in characters of JSON, and the maximum number of keys that `KEYS` searches. A server
 * does nothing else while it serializes a snapshot or runs `KEYS`, and beyond these limits that would take too long.
 */
export const limits: Limits = { maxState: 25_000_000, maxKeys: 25_000 }

/** Returns the state as a snapshot's `data`. */
export function write(state: MachineState): string {
  return JSON.stringify(state)
}

const stateShape = z.looseObject({
  store: z.unknown(),
  applied: z.number(),
  opened: z.number(),
  sessions: z.record(z.string(), z.looseObject({ sequence: z.number(), used: z.number() })),
})

function isState(value: unknown): value is MachineState {
  return stateShape.safeParse(value).success
}

/**
 * Returns the state in a snapshot's `data`. An empty string represents the initial state.
 * @throws Error if `data` was not produced by `write`, or its store has another layout than this code's
 */
export function read(data: string): MachineState {
  if (data === "") return machine.initial

  const state: unknown = JSON.parse(data)
  if (!isState(state)) throw new Error(`invalid machine state: ${data.slice(0, 80)}`)

  requireOwnLayout(state.store)
  return state
}

const readers = new Set(["GET", "EXISTS", "KEYS", "ECHO"])

/** Whether a request is read-only. A read within a session does not qualify, because the session stores its reply. */
export function isRead(request: Request): boolean {
  return request.type === "plain" && readers.has(request.command.name.toUpperCase())
}

/**
 * Returns the admin command in a request (`RAFT members` or `RAFT transfer`, from the console), or null for an
 * ordinary client's request.
 */
export function adminCommandIn(request: Request): AdminCommand | null {
  if (request.type !== "plain" || request.command.name !== "RAFT") return null

  const [what, ...servers] = request.command.args
  if (what === "members") return { type: "changeMembership", voters: servers }
  return what === "transfer" ? { type: "transferLeadership", to: servers[0] ?? "" } : null
}

/** Whether an entry's command is a request with a client's command in it. Every such entry comes from `toEntry`. */
export function hasCommand(command: Json): command is Json & Extract<Request, { readonly command: unknown }> {
  return typeof command === "object" && command !== null && "command" in command
}

/** Returns a request as the `command` of a log entry. */
export function toEntry(request: Request): Json {
  return "command" in request ? { ...request, command: { ...request.command } } : request
}
