/**
 * The notation for tests of a state machine. Headings are as in `table.ts`. A row is a series of requests to
 * a new machine, each with its expected reply:
 *
 *     SET k v = OK | INCR k = ERR value is not an integer | GET k = "v" | GET x = null | KEYS * = [k]
 *
 * A bulk string is in quotes, an array is in brackets, and simple strings and integers are bare. For an error, only the
 * start needs to be given. A write that only prepares the state may leave out its reply.
 */
import { assertEqual } from "#suite"
import type { RespValue } from "../../../projects/01-kv-server/contract.ts"
import { testsOf, withCells } from "./table.ts"
import { unreadable } from "./words.ts"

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

    for (const { request, expected } of exchangesOf(cells)) {
      requests.push(request)
      const reply = machine.execute(request)
      if (expected === undefined) continue

      const got = formatValue(reply)
      const isExpectedError = reply.type === "error" && got.startsWith(expected)
      if (!isExpectedError) assertEqual(got, expected, machine.scenario?.() ?? requests.join("; "))
    }
  })
}

/** The requests that may go without a reply. In any other, the author has forgotten an equals sign or a bar. */
const preparation = /^(\S+\.\d+ )?(SET \S+ \S+|DEL \S+|INCR \S+|open)$/i

function exchangesOf(cells: readonly string[]) {
  return cells.map((cell, i) => {
    const [request = "", expected, ...more] = cell.split(" = ")
    const mayLackReply = i < cells.length - 1 && preparation.test(request)

    const hasStraySign = more.length > 0 || request.includes("=")
    if (hasStraySign || (expected === undefined && !mayLackReply)) unreadable(cell, "a request = its reply")
    return { request, expected }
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
