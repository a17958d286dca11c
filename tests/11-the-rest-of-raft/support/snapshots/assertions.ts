/** The assertions of chapter 3. Like a `TestServer`'s own, they are about its recent inputs. */
import { exactly, requireOnlyFields } from "#suite"
import type { Index, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Configuration, InstallSnapshot } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { sentOfType } from "../../../support/raft/build.ts"
import { firstEntryClaim, type RowClaim } from "../../../support/tables/claims.ts"
import { basicOutcomeOf, claimInWords } from "../driver/claims.ts"
import type { ClaimSubject } from "../driver/recent-events.ts"
import { assertionOf, type TestServer } from "../driver/test-server.ts"
import { requireNoMore, requireNumbers, requireServerId, requireSomeFields } from "../driver/usage.ts"
import type { SnapshotEnd } from "../inputs.ts"
import { sortedLists } from "../configurations.ts"

export function assertSnapshot(
  server: TestServer,
  expected: SnapshotEnd & { readonly configuration?: Configuration },
): void {
  requireSomeFields(expected, ["lastIncludedIndex", "lastIncludedTerm", "configuration"])
  server.check(({ state: { snapshot } }) => {
    const got = { ...snapshot, configuration: sortedLists(snapshot.configuration) }
    return { label: "its snapshot", got, expected }
  })
}

export function assertNoSnapshot(server: TestServer, ...more: readonly never[]): void {
  requireNoMore(more)
  assertSnapshot(server, { lastIncludedIndex: 0, lastIncludedTerm: 0 })
}

export const assertSnapshotUnchanged = assertionOf(({ state, stateBefore }) => ({
  label: "its snapshot",
  got: state.snapshot,
  expected: exactly(stateBefore.snapshot),
}))

/** The server has had exactly one `restore` effect, with this snapshot. */
export function assertRestored(server: TestServer, expected: { readonly lastIncludedIndex: Index }): void {
  requireNumbers(expected, ["lastIncludedIndex"])
  server.check((subject) => restoreClaim(subject, [expected.lastIncludedIndex]))
}

export const assertNotRestored = assertionOf((subject) => restoreClaim(subject, []))

/** The server's last InstallSnapshotResponse goes to the sender of the last input, and has these fields. */
export function assertChunkReply(
  server: TestServer,
  expected: { readonly lastIncludedIndex: Index; readonly received?: number; readonly installed: boolean },
): void {
  requireSomeFields(expected, ["lastIncludedIndex", "received", "installed"])

  server.check(({ effects, lastEvent }) => {
    const to = lastEvent && "from" in lastEvent ? lastEvent.from : ""
    const got = sentOfType(effects, "InstallSnapshotResponse").at(-1)
    return { label: "the reply to the chunk", got, expected: { to, ...expected } }
  })
}

/** The follower has been sent at least one chunk, and every one starts at this offset. */
export function assertChunkSent(
  leader: TestServer,
  { to, ...expected }: { readonly to: ServerId; readonly offset: number },
): void {
  requireNumbers(expected, ["offset"])
  leader.check((subject) => offsetsClaim(subject, to, [expected.offset]))
}

export function assertNoChunkSent(leader: TestServer, options: { readonly to: ServerId }): void {
  requireOnlyFields(options, ["to"])
  leader.check((subject) => offsetsClaim(subject, options.to, []))
}

export function assertChunkCount(
  leader: TestServer,
  { to, ...bound }: { readonly to: ServerId; readonly atMost: number },
): void {
  requireNumbers(bound, ["atMost"])

  leader.check((subject) => {
    const { length } = chunksTo(subject, to)
    return claimInWords(`the number of chunks sent to ${to}`, length <= bound.atMost, `at most ${bound.atMost}`, length)
  })
}

/** One of the AppendEntries to that follower starts with the entry at `firstIndex`. */
export function assertEntriesSent(
  leader: TestServer,
  { to, ...expected }: { readonly to: ServerId; readonly firstIndex: Index },
): void {
  requireServerId(to)
  requireNumbers(expected, ["firstIndex"])
  leader.check((subject) => firstEntryClaim(basicOutcomeOf(subject), expected.firstIndex, [to]))
}

function restoreClaim({ effects }: ClaimSubject, expected: readonly Index[]): RowClaim {
  const got = effects.filter((effect) => effect.type === "restore").map(({ snapshot }) => snapshot.lastIncludedIndex)
  return { label: "the last index of each restored snapshot", got, expected }
}

function offsetsClaim(subject: ClaimSubject, to: ServerId, expected: readonly number[]): RowClaim {
  const got = [...new Set(chunksTo(subject, to).map(({ offset }) => offset))]
  return { label: `where the chunks for ${to} start`, got, expected }
}

function chunksTo({ effects }: ClaimSubject, to: ServerId): readonly InstallSnapshot[] {
  requireServerId(to)
  return sentOfType(effects, "InstallSnapshot", to)
}
