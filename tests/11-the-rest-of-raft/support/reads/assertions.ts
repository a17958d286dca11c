/** The assertions of chapter 5. Reads are numbered in the order of a scenario's calls of `read()`, from 1. */
import { requireUsage, failOnSlip } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import { sent } from "../../../support/raft/build.ts"
import { claimInWords, type ClaimBuilder } from "../driver/claims.ts"
import { assertionOf, type TestServer } from "../driver/test-server.ts"
import { requireServerId, requireSomeFields } from "../driver/usage.ts"

/** These reads have had this result by now, whether recently or not. */
export function assertReads(
  server: TestServer,
  expected: Partial<Readonly<Record<"served" | "waiting" | "refused", readonly number[]>>>,
): void {
  requireSomeFields(expected, ["served", "waiting", "refused"])
  const areLists = Object.values(expected).every((reads) => Array.isArray(reads) && reads.length > 0)
  requireUsage(areLists, "lists of at least one read, as in { served: [1] }")

  if (expected.served) server.check(readsHaveResult(expected.served, "readable"))
  if (expected.waiting) server.check(readsHaveResult(expected.waiting, "no reply yet"))
  if (expected.refused) server.check(readsHaveResult(expected.refused, "notReadable"))
}

/** The recent inputs have caused exactly one `notReadable` effect, with these fields. */
export function assertNotReadable(
  server: TestServer,
  expected: { readonly read: number; readonly leader: ServerId | null },
): void {
  requireSomeFields(expected, ["read", "leader"])
  server.check(({ effects }) => ({
    label: "the reply",
    got: effects.filter(({ type }) => type === "notReadable"),
    expected: [expected],
  }))
}

/** Each recent `notReadable` effect names this leader, or none. */
export function assertNamesNoLeaderBut(server: TestServer, id: ServerId): void {
  requireServerId(id)

  server.check(({ effects }) => {
    const named = effects.filter((effect) => effect.type === "notReadable").map(({ leader }) => leader)
    const isTrue = named.every((leader) => leader === null || leader === id)
    return claimInWords("the leaders named in its replies", isTrue, `${id}, or none`, named)
  })
}

/** The last `readable` effect comes after all `apply` effects. */
export const assertServedAfterApplying = assertionOf(({ effects }) => {
  const kinds = effects.map(({ type }) => type).filter((type) => type === "apply" || type === "readable")
  return { label: `the last of ${kinds.join(", ")}`, got: kinds.at(-1), expected: "readable" }
})

export const assertOneRoundSoFar = assertionOf(({ cluster }) => ({
  label: "the number of rounds",
  got: cluster.rounds.size,
  expected: 1,
}))

export const assertNoStaleTermSent = assertionOf(({ effects, state }) => ({
  label: "messages with a stale term",
  got: sent(effects).filter(({ term }) => term < state.currentTerm),
  expected: [],
}))

/** The number that the student's code has given to its `n`th round of Confirms, or 0 if it has not had that many. */
export function nthRound(leader: TestServer, n: number): number {
  requireUsage(Number.isInteger(n) && n > 0, "nthRound(n1, 1) for the first round")
  return leader.rounds[n - 1] ?? 0
}

function readsHaveResult(reads: readonly number[], result: string): ClaimBuilder {
  return ({ cluster }) => {
    for (const read of reads) {
      const hasArrived = Number.isInteger(read) && read >= 1 && read <= cluster.reads
      if (!hasArrived) failOnSlip(`there has been no read number ${read}`)
    }

    const got = reads.map((read) => `${read}: ${cluster.machines.readResults.get(read) ?? "no reply yet"}`)
    return { label: "the replies to reads", got, expected: reads.map((read) => `${read}: ${result}`) }
  }
}
