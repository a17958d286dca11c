/** The error replies that tests expect of a replica, and the form in which all replies are compared. */
import { requireUsage } from "#suite"
import type { RespValue } from "../../../projects/10-the-system/contract.ts"
import { value } from "../store/values.ts"
import { formatValue } from "../tables/machine-rows.ts"

export interface Reply {
  readonly client: string
  readonly reply: RespValue
}

const errorCodes = ["ERR", "CLUSTERDOWN", "TRYAGAIN", "UNKNOWN"] as const

/** An error that starts with this code, and goes on with any reason. */
export function errorWith(code: (typeof errorCodes)[number]): RespValue {
  requireUsage(errorCodes.includes(code), `errorWith(code), with one of ${errorCodes.join(", ")}`)
  return { type: "error", value: `${code} for any reason` }
}

/** The error that redirects a client to an address, such as "10.0.0.3:8003". */
export const movedTo = (address: string): RespValue => ({ type: "error", value: `MOVED 0 ${address}` })

/** Formats a reply as `a OK`, `a "v"` or `a UNKNOWN`. An error's reason is left out, since the student words it. */
export function formatReply({ client, reply }: Reply): string {
  if (reply.type !== "error") return `${client} ${formatValue(reply)}`

  const [word = "", ...reason] = reply.value.split(" ")
  if (word === "MOVED") return `${client} ${reply.value}`
  return `${client} ${word}${reason.length === 0 ? ", without a reason" : ""}`
}

export type RepliesByClient = Readonly<Record<string, RespValue>>

/** Formats the replies that a test expects. */
export function formatReplies(expected: RepliesByClient): readonly string[] {
  const replies = Object.entries(expected ?? {}).map(([client, reply]) => ({ client, reply }))
  const isUsable = replies.length > 0 && replies.every(({ reply }) => value.safeParse(reply).success)
  requireUsage(isUsable, "replies by client, such as { a: ok, b: integer(1) }, or else assertNoReplies()")
  return replies.map(formatReply)
}
