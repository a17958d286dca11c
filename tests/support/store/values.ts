/** Short ways to write commands and RESP values, and the shape of such a value. */
import * as z from "zod"
import type { Command, RespValue } from "../../../projects/01-kv-server/contract.ts"

export const value: z.ZodType<RespValue> = z.lazy(() =>
  z.discriminatedUnion("type", [
    z.object({ type: z.literal("simple"), value: z.string() }),
    z.object({ type: z.literal("error"), value: z.string() }),
    z.object({ type: z.literal("integer"), value: z.string() }),
    z.object({ type: z.literal("bulk"), value: z.string() }),
    z.object({ type: z.literal("null") }),
    z.object({ type: z.literal("array"), items: z.array(value) }),
  ]),
)

export const simple = (text: string): RespValue => ({ type: "simple", value: text })
export const bulk = (text: string): RespValue => ({ type: "bulk", value: text })
export const integer = (n: number | bigint): RespValue => ({ type: "integer", value: String(n) })
export const array = (...items: readonly RespValue[]): RespValue => ({ type: "array", items })
/** RESP's null, the reply for a missing key. */
export const nothing: RespValue = { type: "null" }

/** Parses a line such as `SET k v` as a command. */
export function command(line: string): Command {
  const [name = "", ...args] = line.split(" ")
  return { name, args }
}

export const ok = simple("OK")

/** Whether `reply` is an error starting with `word`. */
export function isError(reply: RespValue | undefined, word: string): boolean {
  return reply?.type === "error" && reply.value.split(" ")[0] === word
}
