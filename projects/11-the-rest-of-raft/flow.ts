import { notImplemented } from "../not-implemented.ts"
import type { AppendEntriesResponse, HeartbeatTimeout } from "../03-planning/contract.ts"
import type { Part } from "./given/parts.ts"

/** The maximum length of the entries in flight to one follower, in characters of JSON. */
export const maxInFlight = 1_048_576

// 11g: sends a leader's entries and heartbeats in place of project 5, and keeps several messages in flight, up to a limit.

export const flow: Part<AppendEntriesResponse | HeartbeatTimeout> = {
  name: "flow",
  handlers: {
    heartbeatTimeout: () => notImplemented("flow: heartbeatTimeout", "11, rules 49, 72 and 75"),
    // Project 5's handler has already run, so `matchIndex` is up to date.
    AppendEntriesResponse: () => notImplemented("flow: AppendEntriesResponse", "11, rules 48, 64 and 74"),
  },
  // A rule runs in every step. Start with `() => undefined` and test your handlers before you write the rule.
  rules: {
    sendMore: ({ role }) =>
      role === "leader" ? notImplemented("flow: sendMore", "11, rules 47 to 49, 64 and 73") : undefined,
  },
}
