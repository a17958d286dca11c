/** Connects project 1's rows for state machines to project 10's machine, which has sessions. */
import type { Request } from "../../../../projects/10-the-system/contract.ts"
import { changedFields } from "../../../support/raft/changes.ts"
import { formatRequest } from "../../../support/inputs.ts"
import { once, open, plain } from "../../../support/store/requests.ts"
import { formatValue, machineRows } from "../../../support/tables/machine-rows.ts"
import { Machine } from "../project.ts"

/**
 * Defines tests that send requests to a new machine. `tests/support/tables/machine-rows.ts` explains the rows.
 * A request is a command, or `open`, which opens a session, or `1.2 INCR n`, which is command number 2 in session 1.
 */
export const rows = machineRows(() => {
  const machine = new Machine()
  const history: string[] = []

  return {
    execute: (text) => {
      const before = machine.state
      const request = parseRequest(text)
      const reply = machine.apply(request)

      // The store's changes follow from the replies, and `applied` changes with every entry.
      const changes = changedFields({ sessions: before.sessions }, { sessions: machine.state.sessions })
      history.push(`${formatRequest(request)} → ${[formatValue(reply), ...changes].join("; sets ")}`)
      return reply
    },
    scenario: () => [...history, "the last reply"].join("\n"),
  }
})

function parseRequest(text: string): Request {
  const [, session, sequence, line] = /^(\d+)\.(\d+) (.+)$/.exec(text) ?? []
  if (session !== undefined && line !== undefined) return once(line, { session, sequence: Number(sequence) })
  return text === "open" ? open : plain(text)
}
