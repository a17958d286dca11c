/** The assertions of chapter 7. They are about the AppendEntries that the recent inputs have made a leader send. */
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import { requireOnlyFields } from "#suite"
import { appendsTo, boundClaim, type Bound } from "../driver/claims.ts"
import type { TestServer } from "../driver/test-server.ts"
import { sizeOf } from "./sizes.ts"

type BoundForFollower = { readonly to: ServerId } & Bound

/** Checks the highest index that a message to that follower reaches, which is 0 if there is no message. */
export function assertLastIndexSent(leader: TestServer, { to, ...bound }: BoundForFollower): void {
  leader.check((subject) => {
    const ends = appendsTo(subject, to).map(({ prevLogIndex, entries }) => prevLogIndex + entries.length)
    return boundClaim(`the last entry sent to ${to}`, [Math.max(0, ...ends)], bound)
  })
}

export function assertMessagesWithEntries(leader: TestServer, { to, ...bound }: BoundForFollower): void {
  leader.check((subject) => {
    const { length } = appendsTo(subject, to).filter(({ entries }) => entries.length > 0)
    return boundClaim(`the number of messages with entries to ${to}`, [length], bound)
  })
}

/** That follower may have been sent heartbeats and probes, but no entries. */
export function assertNoEntriesSent(leader: TestServer, options: { readonly to: ServerId }): void {
  requireOnlyFields(options, ["to"])
  assertMessagesWithEntries(leader, { to: options.to, exactly: 0 })
}

/** Checks the length, as JSON, of all entries sent to that follower. */
export function assertCharactersSent(leader: TestServer, { to, ...bound }: BoundForFollower): void {
  leader.check((subject) => {
    const size = appendsTo(subject, to).reduce((sum, message) => sum + sizeOf(message), 0)
    return boundClaim(`the number of characters in entries sent to ${to}`, [size], bound)
  })
}
