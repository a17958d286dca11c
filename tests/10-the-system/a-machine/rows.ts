/** Connects project 1's rows for state machines to project 10's machine, which has sessions. */
import { machineRows } from "../../01-kv-server/machine-rows.ts"
import { Machine } from "../project.ts"
import { parseRequest } from "../b-replica/rows.ts"

/**
 * Defines tests that send requests to a new machine. `tests/01-kv-server/machine-rows.ts` explains the rows, and
 * `../b-replica/rows.ts` the requests, such as `1.2 INCR n`.
 */
export const rows = machineRows(() => {
  const machine = new Machine()
  return (text) => machine.apply(parseRequest(text))
})
