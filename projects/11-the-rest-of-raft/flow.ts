import { notImplemented } from "../not-implemented.ts"
import type { AppendEntriesResponse } from "../03-planning/contract.ts"
import type { FullStep } from "./contract.ts"
import type { Part } from "./given/parts.ts"

/** The maximum length of the entries in flight to one follower, in characters of JSON. */
export const maxInFlight = 1_048_576

// 11g: keeps several messages in flight, up to a limit, as long as the follower accepts them.

/** Wraps `step` to limit the messages that other parts create: heartbeats (rule 49) and long batches (rule 64). */
export function withRoom(step: FullStep): FullStep {
  return notImplemented("withRoom", "11, rules 49 and 64")
}

export const flow: Part<AppendEntriesResponse> = {
  name: "flow",
  handlers: {
    AppendEntriesResponse: () => notImplemented("flow: AppendEntriesResponse", "11, rule 48"),
  },
  // A rule runs in every step. Start with `() => undefined` and test your handlers before you write the rule.
  rules: {
    sendMore: ({ role }) => (role === "leader" ? notImplemented("flow: sendMore", "11, rules 47 to 49") : undefined),
  },
}
