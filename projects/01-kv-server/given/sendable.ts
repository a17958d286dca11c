/** Provided: keeps a reply that the protocol cannot carry from ending a server. */
import type { RespValue } from "../contract.ts"
import { error } from "./commands.ts"

/**
 * Returns the reply if it can be encoded, and otherwise an error reply that says why not. An exception would be far
 * worse, since a client takes its command to the next server of a cluster, which computes the same reply.
 */
export function sendable(reply: RespValue): RespValue {
  const problem = problemOf(reply)
  return problem === null ? reply : error(`ERR the command was executed, but its reply cannot be encoded: ${problem}`)
}

/** A state machine runs even if it has type errors, so this doesn't rely on the reply's type. */
function problemOf(reply: RespValue | undefined): string | null {
  switch (reply?.type) {
    case "simple":
    case "error":
    case "bulk":
      return problemOfText(reply.value)
    case "integer":
      return /^-?\d+$/.test(reply.value) ? null : "an integer must be a whole number, written in digits"
    case "array":
      if (!Array.isArray(reply.items)) return "an array must have items"
      return Array.from(reply.items, problemOf).find((problem) => problem !== null) ?? null
    case "null":
      return null
    default:
      return "it is not a RespValue"
  }
}

function problemOfText(text: unknown): string | null {
  if (typeof text !== "string") return `expected a string as its value, but got ${typeof text}`

  const codePoint = /[^\u0000-\u00ff]/u.exec(text)?.[0].codePointAt(0)
  if (codePoint === undefined) return null

  // The character itself cannot be part of the error, for the same reason.
  const name = `U+${codePoint.toString(16).toUpperCase().padStart(4, "0")}`
  return `the character ${name} is not a byte. Convert text with toBytes`
}
