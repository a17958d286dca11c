/** Connects project 1's rows for state machines to project 10's machine, which has sessions. */
import { formatValue, machineRows } from "../../../support/tables/machine-rows.ts"
import { changedFields } from "../../../support/raft/changes.ts"
import { Machine } from "../project.ts"
import { formatRequest, parseRequest } from "../../../support/tables/replica-rows.ts"

/**
 * Defines tests that send requests to a new machine. `tests/support/tables/machine-rows.ts` explains the rows, and
 * `../../../support/tables/replica-rows.ts` the requests, such as `1.2 INCR n`.
 */
export const rows = machineRows(() => {
  const machine = new Machine()
  const history: string[] = []

  return {
    execute: (text) => {
      const before = machine.state
      const reply = machine.apply(parseRequest(text))

      // The store's changes follow from the replies, and `applied` changes with every entry.
      const changes = changedFields({ sessions: before.sessions }, { sessions: machine.state.sessions })
      history.push(`${formatRequest(text)} → ${[formatValue(reply), ...changes].join("; sets ")}`)
      return reply
    },
    scenario: () => [...history, "the last reply"].join("\n"),
  }
})
