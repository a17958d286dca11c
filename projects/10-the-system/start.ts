import { notImplemented } from "../not-implemented.ts"
import type { Addressed, Operated, RaftServer, ServerOptions, ServerParts } from "./contract.ts"

// 10d: connects the parts: the journal, project 3's net, the timers, the engine, the listener, the console. Each part uses
// only what it is given here. Which commands get an immediate reply, and which go through the log?

export function startServer(options: ServerOptions): Promise<RaftServer> {
  return notImplemented("startServer", "10, rules 27, 29, 41, 42 and 46")
}

/** What all servers have in common. Project 11 passes in its own parts. */
export function startWith<M extends Addressed, D extends { close(): void }, E extends Operated & { close(): void }>(
  options: ServerOptions,
  parts: ServerParts<M, D, E>,
): Promise<RaftServer> {
  return notImplemented("startWith", "10, rules 27, 29 and 46")
}
