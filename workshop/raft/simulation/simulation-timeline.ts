import type { ServerId } from "../../../projects/03-planning/contract.ts"
import type { Fault, Summary, TraceEvent } from "../../../projects/09-simulation/contract.ts"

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

type KnownServers = ReadonlyMap<ServerId, KnownServer>

const newServer: KnownServer = { node: undefined, down: false, paused: false }

/**
 * Formats a simulation as a table, which `legend` explains. It has a column for each server and a row whenever the leader
 * changes or a fault begins or ends.
 * @param isNarrow  whether a table of the given width is too wide. If so, server states are printed on a line below each event
 */
export function formatTimeline(events: readonly TraceEvent[], isNarrow: (width: number) => boolean): string {
  const [first] = events
  if (first?.type !== "begin") return ""
  const seen = new Map<ServerId, KnownServer>(first.servers.map((id) => [id, newServer]))
  const rows: string[] = []
  const narrow = isNarrow(formatHeader(first.servers).length + columnWidth)
  const format = narrow ? formatNarrowRow : formatRow
  for (const event of events) {
    const note = record(seen, event)
    if (note !== undefined) rows.push(format(event.at, first.servers, seen, note))
  }
  const left = rows.length > maxRows ? [`  … ${rows.length - maxRows} earlier rows omitted`] : []
  return [...(narrow ? [] : [formatHeader(first.servers)]), ...left, ...rows.slice(-maxRows)].join("\n")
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

const columnWidth = 14

function formatHeader(servers: readonly ServerId[]): string {
  return `${"seconds".padStart(9)}  ${servers.map((id) => id.padEnd(columnWidth)).join("")}`.trimEnd()
}

function formatRow(at: number, servers: readonly ServerId[], seen: KnownServers, note: string): string {
  const cells = servers.map((id) => `${formatCell(seen.get(id) ?? newServer)} `.padEnd(columnWidth))
  return `${(at / 1000).toFixed(3).padStart(9)}  ${cells.join("")}${note}`
}

function formatNarrowRow(at: number, servers: readonly ServerId[], seen: KnownServers, note: string): string {
  const cells = servers.map((id) => `${id} ${formatCell(seen.get(id) ?? newServer)}`)
  return `${(at / 1000).toFixed(3).padStart(9)}  ${note}\n${" ".repeat(11)}${cells.join(", ")}`
}

function formatCell({ node, down, paused }: KnownServer): string {
  if (down) return "down"
  if (!node) return "-"
  const role = { leader: "L", candidate: "c", follower: "f" }[node.role]
  const text = `${role}${node.term} ${node.lastIndex}/${node.commitIndex}`
  return paused ? `(${text})` : text
}
