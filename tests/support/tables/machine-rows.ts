/**
 * The notation for tests of a state machine. Headings are as in `tests/support/tables/rows.ts`. A row is a series of requests to
 * a new machine, each with its expected reply:
 *
 *     SET k v = OK | INCR k = ERR value is not an integer | GET k = "v" | GET x = null | KEYS * = [k]
 *
 * A bulk string is in quotes, an array is in brackets, and simple strings and integers are bare. For an error, only the
 * start needs to be given. A request without ` = ` may get any reply.
 */
import { assertEqual } from "#suite"
import type { RespValue } from "../../../projects/01-kv-server/contract.ts"
import { testsOf, withCells } from "./rows.ts"

interface RowMachine {
  execute(request: string): RespValue
  /** Describes the requests so far. By default, a failure only lists them. */
  scenario?(): string
}

type StartMachine = () => RowMachine

/** Returns a function that checks a single row. */
export function machineRow(start: StartMachine) {
  return withCells((cells) => {
    const machine = start()
    const requests: string[] = []

    for (const cell of cells) {
      const [request = "", expected] = cell.split(" = ")
      requests.push(request)
      const reply = machine.execute(request)
      if (expected === undefined) continue

      const got = formatValue(reply)
      const isExpectedError = reply.type === "error" && got.startsWith(expected)
      if (!isExpectedError) assertEqual(got, expected, machine.scenario?.() ?? requests.join("; "))
    }
  })
}

/** Returns a function that defines tests from headings and rows. */
export const machineRows = (start: StartMachine) => testsOf(machineRow(start))

export function formatValue(reply: RespValue): string {
  switch (reply.type) {
    case "null":
      return "null"
    case "bulk":
      return `"${reply.value}"`
    case "array": {
      const items = reply.items.map((item) => ("value" in item ? item.value : item.type))
      return `[${items.join(" ")}]`
    }
    default:
      return reply.value
  }
}
