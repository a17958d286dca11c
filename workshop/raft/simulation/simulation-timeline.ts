/** Formats the events of a simulation with random faults as a table for the terminal. */
import type { ServerId } from "../../../projects/03-planning/contract.ts"
import type { Fault, Summary, TraceEvent } from "../../../projects/09-simulation/contract.ts"
import { formatCell, formatTable, type Row, type FaultState, describeFaultState, describeRoleChange } from "./table.ts"
import { roleChangeBetween } from "../scenes/server-step.ts"

/** Longer timelines omit their first rows, since failures appear at the end. */
const maxRows = 120

interface KnownServer {
  readonly node: Summary | undefined
  readonly faultStates: readonly FaultState[]
}

const newServer: KnownServer = { node: undefined, faultStates: [] }

/**
 * Formats a simulation as a table, which `legend` explains. It has a row whenever the leader changes or a fault begins
 * or ends.
 */
export function formatTimeline(events: readonly TraceEvent[]): string {
  const [first] = events
  if (first?.type !== "begin") return ""

  const seen = new Map<ServerId, KnownServer>(first.servers.map((id) => [id, newServer]))
  const rows: Row[] = []
  for (const event of events) {
    const note = record(seen, event)
    if (note === undefined) continue

    const cells = [...seen.values()].map(({ node, faultStates }) => formatCell(node, faultStates))
    rows.push({ at: event.at, cells, note })
  }

  const from = Math.max(0, rows.length - maxRows)
  return formatTable(first.servers, rows, from, rows.length)
}

/**
 * Updates what is known about the servers.
 * @returns the text for a row, if the event should be shown
 */
function record(seen: Map<ServerId, KnownServer>, event: TraceEvent): string | undefined {
  switch (event.type) {
    case "step": {
      const { server, node } = event
      const before = seen.get(server) ?? newServer
      seen.set(server, { ...before, node })

      // A server that has just started is a follower.
      const { role = "follower", term = node.term } = before.node ?? {}
      const change = roleChangeBetween({ role, currentTerm: term }, { role: node.role, currentTerm: node.term })
      const concernsLeader = role === "leader" || node.role === "leader"
      return change && concernsLeader ? describeRoleChange(server, change, node.term) : undefined
    }
    case "fault": {
      const { fault, begins } = event
      const stoppedServer = fault.kind === "crash" || fault.kind === "pause" ? fault.server : undefined
      const before = stoppedServer && whyStopped(seen.get(stoppedServer))
      noteFault(seen, fault, begins)

      // Faults may overlap, but a server that is down does not crash or pause, and restarts only when the last crash
      // ends.
      const changesNothing = stoppedServer !== undefined && before === whyStopped(seen.get(stoppedServer))
      return changesNothing ? undefined : describeFault(fault, begins)
    }
    case "violation":
      return `${event.property}: broken`
    case "end":
      return "the end"
    case "begin":
    case "missed":
    case "invoke":
    case "return":
      return undefined
  }
}

const whyStopped = ({ faultStates } = newServer): FaultState | undefined =>
  (["down", "paused"] as const).find((faultState) => faultStates.includes(faultState))

const faultStateOf: Partial<Record<Fault["kind"], FaultState>> = {
  crash: "down",
  pause: "paused",
  partition: "cut off",
  drift: "wrong clock",
}

function noteFault(seen: Map<ServerId, KnownServer>, fault: Fault, begins: boolean): void {
  const faultState = faultStateOf[fault.kind]
  if (faultState === undefined || fault.kind === "oneWay") return

  const affected = fault.kind === "partition" ? fault.inside : [fault.server]
  for (const id of affected) {
    const { node, faultStates } = seen.get(id) ?? newServer
    // Two faults of one kind may overlap, so the end of one removes only one.
    const now = begins
      ? [...faultStates, faultState]
      : faultStates.filter((_, i) => i !== faultStates.indexOf(faultState))
    seen.set(id, { node: faultState === "down" ? undefined : node, faultStates: now })
  }
}

function describeFault(fault: Fault, begins: boolean): string {
  const list = (ids: readonly ServerId[]) => ids.join(" ")
  switch (fault.kind) {
    case "partition":
      return describeFaultState(list(fault.inside), "cut off", begins)
    case "oneWay":
      return begins ? `${list(fault.from)} cannot reach ${list(fault.to)}` : `${list(fault.from)} can send again`
    case "pause":
      return describeFaultState(fault.server, "paused", begins)
    case "crash":
      return describeFaultState(fault.server, "down", begins)
    case "slowDisk":
      return begins ? `${fault.server}'s disk is slow` : `${fault.server}'s disk recovers`
    case "drift":
      return begins
        ? `${fault.server}'s clock runs at rate ${fault.rate.toFixed(2)}`
        : describeFaultState(fault.server, "wrong clock", false)
  }
}
