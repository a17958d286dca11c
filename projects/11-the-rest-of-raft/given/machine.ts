import { machine } from "#10-the-system"
import * as z from "zod"
import type { Json } from "../../03-planning/contract.ts"
import type { StateMachine } from "../../06-consensus/contract.ts"
import type { MachineState, Request, RespValue } from "../../10-the-system/contract.ts"
import { isConfiguration } from "./configuration.ts"

/** Project 10's machine, wrapped to ignore configuration changes. */
export const fullMachine: StateMachine<MachineState, RespValue | null> = {
  initial: machine.initial,
  apply: (state, command: Json) => (isConfiguration(command) ? { state, result: null } : machine.apply(state, command)),
}

/** States stored in their own files (`states.ts`), and the names of those files. */
const names = new WeakMap<MachineState, string>()
const named = new Map<string, WeakRef<MachineState>>()

/** Registers `name` for `state`, so that `write` returns the name and `read` returns the state. */
export function nameState(state: MachineState, name: string): void {
  names.set(state, name)
  named.set(name, new WeakRef(state))
}

/** Returns the state as JSON, or its file name if the state is large. */
export function write(state: MachineState): string {
  return names.get(state) ?? JSON.stringify(state)
}

const written = z.looseObject({
  store: z.unknown(),
  applied: z.number(),
  opened: z.number(),
  sessions: z.record(z.string(), z.looseObject({ sequence: z.number(), used: z.number() })),
})

export function isState(value: unknown): value is MachineState {
  return written.safeParse(value).success
}

/** @throws Error if `data` was not produced by `write`. An empty string represents the initial state. */
export function read(data: string): MachineState {
  if (data === "") return machine.initial
  const known = named.get(data)?.deref()
  if (known) return known
  const state: unknown = JSON.parse(data)
  if (isState(state)) return state
  throw new Error(`invalid machine state: ${data.slice(0, 80)}`)
}

const readers = new Set(["GET", "EXISTS", "KEYS", "ECHO"])

/** Whether a request is read-only. A read within a session does not qualify, because the session stores its reply. */
export function isRead(request: Request): boolean {
  return request.type === "plain" && readers.has(request.command.name.toUpperCase())
}

/** Serves a read without changing the state. Even `applied` is unchanged, since it must be the same on all servers. */
export function look(state: MachineState, request: Request): RespValue {
  return machine.apply(state, toEntry(request)).result
}

export function toEntry(request: Request): Json {
  return "command" in request ? { ...request, command: { ...request.command } } : request
}
