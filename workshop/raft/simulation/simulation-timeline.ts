import type { ServerId } from "../../../projects/03-planning/contract.ts"
import type { Fault, Summary, TraceEvent } from "../../../projects/09-simulation/contract.ts"
import { formatTable, roleLetters, type Row } from "./table.ts"

/** Printed above a timeline. */
export const legend =
  "L: leader, c: candidate, f: follower. L2 41/40: term 2, last entry 41, committed up to 40. (…): paused. -: no activity yet."

/** Longer timelines omit their first rows, since failures appear at the end. */
const maxRows = 120

interface KnownServer {
  readonly node: Summary | undefined
  readonly down: boolean
  readonly paused: boolean
}

const newServer: KnownServer = { node: undefined, down: false, paused: false }

/** Formats a simulation as a table, which `legend` explains. It has a row whenever the leader changes or a fault begins or ends. */
export function formatTimeline(events: readonly TraceEvent[]): string {
  const [first] = events
  if (first?.type !== "begin") return ""
  const seen = new Map<ServerId, KnownServer>(first.servers.map((id) => [id, newServer]))
  const rows = events.flatMap((event): readonly Row[] => {
    const note = record(seen, event)
    return note === undefined ? [] : [{ at: event.at, cells: [...seen.values()].map(formatCell), note }]
  })
  const from = Math.max(0, rows.length - maxRows)
  return formatTable(first.servers, rows, { from, to: rows.length, columnWidth: 14 })
}

/** Updates what is known about the servers. @returns the text for a row, if the event should be shown */
function record(seen: Map<ServerId, KnownServer>, event: TraceEvent): string | undefined {
  switch (event.type) {
    case "step": {
      const { server, node } = event
      const before = seen.get(server) ?? newServer
      seen.set(server, { ...before, node })
      const [was, is] = [before.node?.role === "leader", node.role === "leader"]
      if (is && (!was || before.node?.term !== node.term)) return `${server} leads term ${node.term}`
      return was && !is ? `${server} steps down` : undefined
    }
    case "fault":
      noteFault(seen, event.fault, event.begins)
      return describeFault(event.fault, event.begins)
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

function noteFault(seen: Map<ServerId, KnownServer>, fault: Fault, begins: boolean): void {
  const before = ("server" in fault && seen.get(fault.server)) || newServer
  if (fault.kind === "crash") seen.set(fault.server, { ...newServer, down: begins, paused: before.paused })
  if (fault.kind === "pause") seen.set(fault.server, { ...before, paused: begins })
}

function describeFault(fault: Fault, begins: boolean): string {
  const list = (ids: readonly ServerId[]) => ids.join(" ")
  switch (fault.kind) {
    case "partition":
      return begins ? `${list(fault.inside)} cut off` : `${list(fault.inside)} reconnected`
    case "oneWay":
      return begins ? `${list(fault.from)} cannot reach ${list(fault.to)}` : `${list(fault.from)} can send again`
    case "pause":
      return `${fault.server} ${begins ? "pauses" : "resumes"}`
    case "crash":
      return `${fault.server} ${begins ? "crashes" : "restarts"}`
    case "slowDisk":
      return begins ? `${fault.server}'s disk is slow` : `${fault.server}'s disk recovers`
    case "drift":
      return begins
        ? `${fault.server}'s clock runs at rate ${fault.rate.toFixed(2)}`
        : `${fault.server}'s clock is correct again`
  }
}

function formatCell({ node, down, paused }: KnownServer): string {
  if (down) return "down"
  if (!node) return "-"
  const text = `${roleLetters[node.role]}${node.term} ${node.lastIndex}/${node.commitIndex}`
  return paused ? `(${text})` : text
}
