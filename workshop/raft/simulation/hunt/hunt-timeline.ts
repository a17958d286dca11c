/** The timeline of a hunt, which is a simulation in which a nemesis attacks the cluster (project 9). */
import type { Message, RaftNode, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Millis } from "../../../../projects/09-simulation/contract.ts"
import { attackTime, type Attack, type Seen } from "../../../../projects/09-simulation/given/attack.ts"
import type { Happening, Hunted } from "../../../../projects/09-simulation/given/hunt.ts"
import { cyan, red, yellow } from "../../../lib/text/style.ts"
import { isSnapshotCall } from "../../program/program-node.ts"
import { isAboutProgress } from "../runs.ts"
import {
  formatCell,
  formatTable,
  legend,
  type Row,
  type FaultState,
  describeFaultState,
  describeRoleChange,
} from "../table.ts"
import type { TicketRun } from "./judge-ticket.ts"
import { lastIndex, lastTerm } from "../../scenes/replay.ts"
import { messageName } from "../../scenes/scene.ts"
import { analyzeStep, type ServerStep } from "../../scenes/server-step.ts"

export const huntLegend = `${legend} A line with ! is an attack.`

type HuntToShow = Hunted & Partial<Pick<TicketRun, "reached">>

/**
 * Formats a hunt as a table, which `huntLegend` explains. It has a row for each election, vote and attack.
 * @param maxRows  if there are more rows, those around the time that matters most are shown
 */
export function formatHunt(run: HuntToShow, maxRows = Infinity): string {
  const rows = rowsOf(run)
  const keyTime = keyTimeOf(run)

  // The rows after the key time are shown too, since they tell why the attack went no further, or why the cluster did
  // not recover.
  const center = rows.findLastIndex(({ at }) => at <= keyTime)
  const to = Math.min(rows.length, Math.max(maxRows, center + Math.ceil(maxRows / 2)))
  const from = Math.max(0, to - maxRows)

  const servers = run.happenings[0]?.nodes.map(({ id }) => id) ?? []
  return formatTable(servers, rows, from, to)
}

/**
 * Returns the time around which a shortened table is centred, which is usually that of the violation. In a ticket, the
 * student wrote the attack, and wants to see that. So if the cluster did not recover, it is the time of the last attack
 * that never ends, and without a violation, the time at which the run met the last precondition that it reached.
 */
function keyTimeOf({ violation, happenings, reached }: HuntToShow): Millis {
  if (!violation) return reached?.at(-1)?.at.now ?? 0

  const isTicket = reached !== undefined
  if (!isTicket || !isAboutProgress(violation)) return violation.at

  const isPermanent = (attack: Attack): boolean => "for" in attack && attack.for > attackTime
  const lastPermanent = happenings.findLast(
    (happening) => happening.type === "step" && happening.attacks.some(isPermanent),
  )
  return lastPermanent?.now ?? attackTime
}

const faultStates = { crash: "down", isolate: "cut off", hurry: "wrong clock" } as const

function rowsOf({ happenings, violation, reached = [] }: HuntToShow): readonly Row[] {
  const rows: Row[] = []
  const affected = new Map(Object.values(faultStates).map((faultState) => [faultState, new Set<ServerId>()]))

  for (const happening of happenings) {
    if (happening.type === "begins") affected.get(faultStates[happening.kind])?.add(happening.server)
    if (happening.type === "ends") affected.get(faultStates[happening.kind])?.delete(happening.server)

    const at = happening.now
    const preconditions = reached
      .filter((met) => met.at === happening)
      .map(({ precondition }) => cyan(`▶ ${precondition.description}`))
    const note = describe(happening, preconditions.length > 0 || at === violation?.at)
    if (note === undefined) continue
    rows.push({ at, cells: happening.nodes.map((node) => cellOf(node, affected)), note })

    const attacks =
      happening.type === "step" ? describeAttacks(happening.attacks).map((text) => yellow(`! ${text}`)) : []
    for (const remark of [...preconditions, ...attacks]) rows.push({ at, cells: [], note: remark })
  }

  if (violation) rows.push({ at: violation.at, cells: [], note: red(`✘ ${violation.property}: broken`) })
  return rows
}

function cellOf(
  { id, role, currentTerm, log, commitIndex }: RaftNode,
  affected: ReadonlyMap<FaultState, ReadonlySet<ServerId>>,
): string {
  const summary = { role, term: currentTerm, lastIndex: lastIndex(log), lastTerm: lastTerm(log), commitIndex }
  const current = [...affected].filter(([, servers]) => servers.has(id)).map(([faultState]) => faultState)
  return formatCell(summary, current)
}

/**
 * @param isWanted  whether even a routine event gets a row
 * @returns `undefined` if it is not worth a row
 */
function describe(happening: Happening, isWanted: boolean): string | undefined {
  switch (happening.type) {
    case "step": {
      const { seen, attacks } = happening
      const step = analyzeStep(seen)
      const notable = describeElection(step) ?? describeLoss(step)
      if (notable !== undefined) return notable
      return attacks.length > 0 || isWanted ? describeRoutine(step, seen.event) : undefined
    }
    case "begins": // the attack has its own row
      return isWanted ? describeFaultState(happening.server, faultStates[happening.kind], true) : undefined
    case "ends":
      return describeFaultState(happening.server, faultStates[happening.kind], false)
    case "attacksEnd":
      return "the nemesis has to stop"
  }
}

function describeElection({ after, sent, roleChange }: ServerStep): string | undefined {
  // If a request for a vote makes a server step down, its answer matters more.
  const reply = sent.find((message) => message.type === "RequestVoteResponse" && "voteGranted" in message)
  if (reply && roleChange !== "leads another term") {
    return `${after.id} ${reply.voteGranted ? "votes for" : "refuses"} ${reply.to}`
  }

  return roleChange && describeRoleChange(after.id, roleChange, after.currentTerm)
}

function describeLoss({ after, removed, firstChanged }: ServerStep): string | undefined {
  return removed.length > 0 ? `${after.id} replaces entry ${firstChanged}` : undefined
}

function describeRoutine({ before, after, added, committed }: ServerStep, event: Seen["event"]): string {
  const { id, log } = after
  if (isSnapshotCall({ before, after })) return `${id} is asked to take a snapshot`
  if (added.length > 0) return `${id} ${after.role === "leader" ? "appends" : "takes"} entry ${lastIndex(log)}`
  if (committed.length > 0) return `${id} commits up to ${after.commitIndex}`
  if ("from" in event) return `${id} hears from ${event.from}`
  if (event.type === "propose") return `${id} refuses a client`
  return event.type === "heartbeatTimeout" ? `${id}'s heartbeat is due` : `${id}'s timer fires`
}

/** One line for the attacks on servers, and one for each way in which messages are attacked. */
function describeAttacks(attacks: readonly Attack[]): readonly string[] {
  const onServers: string[] = []
  const receivers = new Map<string, ServerId[]>()

  for (const attack of attacks) {
    if ("server" in attack) {
      onServers.push(describeServerAttack(attack))
    } else {
      const description = describeMessageAttack(attack)
      receivers.set(description, [...(receivers.get(description) ?? []), attack.message.to])
    }
  }

  const onMessages = [...receivers].map(([description, to]) => `${description} (to ${to.join(", ")})`)
  return onServers.length > 0 ? [onServers.join(", "), ...onMessages] : onMessages
}

function describeServerAttack({ kind, server, for: duration }: Extract<Attack, { server: ServerId }>): string {
  if (duration <= attackTime) return `${kind} ${server} for ${formatMillis(duration)}`
  return `${kind} ${server} ${kind === "isolate" ? "to the end" : "for good"}`
}

function describeMessageAttack(attack: Extract<Attack, { message: Message }>): string {
  const description = `${attack.kind} ${messageName(attack.message)}`
  if (attack.kind === "delay") return `${description} by ${formatMillis(attack.by)}`
  if (attack.kind === "duplicate") return `${description} after ${formatMillis(attack.after)}`
  return description
}

function formatMillis(time: Millis): string {
  const decimals = time < 10 ? 1 : 0
  return `${Number(time.toFixed(decimals))} ms`
}
