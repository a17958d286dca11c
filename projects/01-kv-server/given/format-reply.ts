/** Provided: shows a reply in a terminal, as `redis-cli` does. */
import type { RespValue } from "../contract.ts"

/** Converts between the text that the user types and the bytes that the protocol carries. */
export const toBytes = (text: string): string => Buffer.from(text, "utf8").toString("latin1")
export const toText = (bytes: string): string => Buffer.from(bytes, "latin1").toString("utf8")

export function formatReply(reply: RespValue, indent = ""): string {
  switch (reply.type) {
    case "simple":
      return toText(reply.value)
    case "error":
      return `(error) ${toText(reply.value)}`
    case "integer":
      return `(integer) ${reply.value}`
    case "bulk":
      return reply.value.includes("\n") ? toText(reply.value) : JSON.stringify(toText(reply.value))
    case "null":
      return "(nil)"
    case "array":
      if (reply.items.length === 0) return "(empty array)"
      return reply.items
        .map((item, i) => `${i === 0 ? "" : indent}${String(i + 1)}) ${formatReply(item, indent + "   ")}`)
        .join("\n")
  }
}
