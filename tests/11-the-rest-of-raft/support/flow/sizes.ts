/** Measures how much a leader sends. */
import { requireUsage } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEffect, FullMessage } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { sentOfType } from "../../../support/raft/build.ts"
import type { ServerInput } from "../inputs.ts"

/** The size of the entries that some steps send to a server. */
export const sizeTo = (id: ServerId, steps: readonly (readonly FullEffect[])[]): number =>
  sentOfType(steps.flat(), "AppendEntries", id).reduce((size, message) => size + sizeOf(message), 0)

/** The length of a message's entries as JSON, in characters. */
export const sizeOf = (message: FullMessage): number =>
  "entries" in message ? message.entries.reduce((size, entry) => size + JSON.stringify(entry).length, 0) : 0

/** A command whose entry is `length` characters long as JSON. */
export const commandOfLength = (length: number): string =>
  "x".repeat(length - JSON.stringify({ term: 5, command: "" }).length)

/** A client proposes a command whose entry is `length` characters long as JSON. */
export function proposalOfLength(length: number): ServerInput {
  requireUsage(Number.isInteger(length), "proposalOfLength(70_000), with a number of characters")
  return { type: "propose", command: commandOfLength(length) }
}
