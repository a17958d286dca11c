import { same } from "#suite"
import type { RespValue } from "../../projects/01-kv-server/contract.ts"
import { checksOf, reader } from "../raft/rows.ts"

/**
 * A row of requests to a state machine, each with its expected reply. For an error reply, only a prefix needs to be
 * given.
 *
 *     SET k v = OK | INCR k = ERR value is not an integer | GET k = "v" | GET x = null | KEYS * = [k]
 */
export const machineRow = (start: () => (request: string) => RespValue) =>
  reader((cells) => {
    const answer = start()
    const steps = cells.map((cell) => cell.split(" = "))
    for (const [i, [request = "", expected]] of steps.entries()) {
      const reply = answer(request)
      const got = formatValue(reply)
      const isRight = reply.type === "error" && expected !== undefined && got.startsWith(expected)
      const scenario = steps.slice(0, i + 1).map(([each]) => each)
      if (expected !== undefined && !isRight) same(got, expected, scenario.join("; "))
    }
  })

export const machineRows = (start: Parameters<typeof machineRow>[0]) => checksOf(machineRow(start))

export function formatValue(reply: RespValue): string {
  switch (reply.type) {
    case "null":
      return "null"
    case "bulk":
      return `"${reply.value}"`
    case "array":
      return `[${reply.items.map((item) => ("value" in item ? item.value : item.type)).join(" ")}]`
    default:
      return reply.value
  }
}
