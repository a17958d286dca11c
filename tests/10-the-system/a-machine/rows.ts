import { machineRows } from "../../01-kv-server/machine-rows.ts"
import { Machine } from "../project.ts"
import { requestOf } from "../b-replica/rows.ts"

/** Checks that send requests to a new machine. The requests are written as in `b-replica/rows.ts`. */
export const rows = machineRows(() => {
  const machine = new Machine()
  return (text) => machine.do(requestOf(text))
})
