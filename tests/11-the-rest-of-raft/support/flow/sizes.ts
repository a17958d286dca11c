/** Measures how much a leader sends. */
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEffect } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { sentOfType } from "../../../support/raft/build.ts"
import { sizeOf } from "../rows/claim-builders.ts"

/** The size of the entries that some steps send to a server. */
export const sizeTo = (id: ServerId, steps: readonly (readonly FullEffect[])[]): number =>
  sentOfType(steps.flat(), "AppendEntries", id).reduce((size, message) => size + sizeOf(message), 0)
