// 1c. The state machine. It must not use sockets, clocks or randomness.

import { notImplemented } from "../not-implemented.ts"
import type { Applied, Command } from "./contract.ts"

/** Change this type as you like, as long as the state is plain JSON. Only `apply` looks inside it. */
export type KvState = Readonly<Record<string, string>>

export const emptyState: KvState = {}

export function apply(state: KvState, command: Command): Applied<KvState> {
  return notImplemented("apply", "1, rules 18 to 27")
}
