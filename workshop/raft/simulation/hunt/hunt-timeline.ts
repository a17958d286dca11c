import type { Message, RaftNode, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Millis } from "../../../../projects/09-simulation/contract.ts"
import { attackTime, type Attack, type Seen } from "../../../../projects/09-simulation/given/attack.ts"
import type { Happening, Hunted } from "../../../../projects/09-simulation/given/hunt.ts"
import { cyan, red, yellow } from "../../../lib/text/style.ts"
import { isSnapshotCall } from "../../program/program-node.ts"
import { isAboutProgress } from "../runs.ts"
import { formatTable, roleLetters, type Row } from "../table.ts"
import type { Run } from "./trial.ts"

/** Printed above a hunt's timeline. */
export const huntLegend =
  "L: leader, c: candidate, f: follower. L3 5@2/4: in term 3, its last entry is 5, from term 2, and it has committed up to 4. (…): isolated. *: fast clock. !: an attack."

type Shown = Hunted & Partial<Pick<Run, "reached">>

/**
 * Formats a hunt as a table, which `huntLegend` explains. It has a row for each election, vote and attack.
 * @param most  the number of rows. If there are more, those around the moment that matters most are shown
 */
export function formatHunt(run: Shown, most = Infinity): string {
  const rows = rowsOf(run)
  const moment = momentOf(run)
  // What follows the moment shows why the story went no further, or why the cluster did not recover.
  const center = rows.findLastIndex(({ at }) => at <= moment)
  const to = Math.min(rows.length, Math.max(most, center + Math.ceil(most / 2)))
  const from = Math.max(0, to - most)
  const widest = rows
    .slice(from, to)
    .reduce((width, { cells }) => Math.max(width, ...cells.map(({ length }) => length)), 10)
  const servers = run.happenings[0]?.nodes.map(({ id }) => id) ?? []
  return formatTable(servers, rows, { from, to, columnWidth: widest + 1 })
}

/** The violation; or, if the cluster did not recover, the last attack that never ends; or else the last lead. */
function momentOf({ violation, happenings, reached = [] }: Shown): Millis {
  if (!violation) return reached.at(-1)?.at.now ?? 0
  if (!isAboutProgress(violation)) return violation.at
  const isForGood = (attack: Attack): boolean => "for" in attack && attack.for > attackTime
  return happenings.findLast((each) => each.type === "step" && each.attacks.some(isForGood))?.now ?? attackTime
}

function rowsOf({ happenings, violation, reached = [] }: Shown): readonly Row[] {
  const rows: Row[] = []
  const affected = { isolate: new Set<ServerId>(), hurry: new Set<ServerId>(), crash: new Set<ServerId>() }
  for (const happening of happenings) {
    if (happening.type === "begins") affected[happening.kind].add(happening.server)
    if (happening.type === "ends") affected[happening.kind].delete(happening.server)
    const at = happening.now
    const leads = reached.filter((each) => each.at === happening).map(({ lead }) => cyan(`▶ ${lead.what}`))
    const note = describe(happening, leads.length > 0 || at === violation?.at)
    if (note === undefined) continue
    rows.push({ at, cells: happening.nodes.map((node) => formatCell(node, affected)), note })
    const attacks =
      happening.type === "step" ? describeAttacks(happening.attacks).map((text) => yellow(`! ${text}`)) : []
    for (const remark of [...leads, ...attacks]) rows.push({ at, cells: [], note: remark })
  }
  if (violation) rows.push({ at: violation.at, cells: [], note: red(`✘ ${violation.property}: broken`) })
  return rows
}

function formatCell(
  { id, role, currentTerm, log, commitIndex }: RaftNode,
  affected: Readonly<Record<"isolate" | "hurry" | "crash", ReadonlySet<ServerId>>>,
): string {
  if (affected.crash.has(id)) return "down"
  const last = log.entries.at(-1)
  const entries = last ? `${log.base.index + log.entries.length}@${last.term}/${commitIndex}` : "empty"
  const text = `${roleLetters[role]}${currentTerm} ${entries}`
  return (affected.isolate.has(id) ? `(${text})` : text) + (affected.hurry.has(id) ? "*" : "")
}

/** @returns `undefined` if it is not worth a row */
function describe(happening: Happening, isWanted: boolean): string | undefined {
  switch (happening.type) {
    case "step": {
      const { seen, attacks } = happening
      return (
        describeElection(seen) ??
        describeLoss(seen) ??
        (attacks.length > 0 || isWanted ? describeRoutine(seen) : undefined)
      )
    }
    case "begins": // the attack has its own row
      return isWanted ? `${happening.server} ${beginnings[happening.kind]}` : undefined
    case "ends":
      return `${happening.server} ${endings[happening.kind]}`
    case "truce":
      return "the nemesis has to stop"
  }
}

const beginnings = { crash: "crashes", isolate: "is isolated", hurry: "gets a fast clock" }
const endings = { crash: "restarts", isolate: "is connected again", hurry: "has a correct clock again" }

function describeElection({ before, after, sent }: Seen): string | undefined {
  const { id, role, currentTerm } = after
  const isNew = role !== before.role || currentTerm !== before.currentTerm
  if (isNew && role === "leader") return `${id} leads term ${currentTerm}`
  if (isNew && role === "candidate") return `${id} stands in term ${currentTerm}`
  const reply = sent.find((message) => message.type === "RequestVoteResponse" && "voteGranted" in message)
  if (reply) return `${id} ${reply.voteGranted ? "votes for" : "refuses"} ${reply.to}`
  return role === before.role ? undefined : `${id} ${before.role === "leader" ? "steps down" : "gives up"}`
}

function describeLoss({ before, after }: Seen): string | undefined {
  if (before.log === after.log) return undefined
  const lost = before.log.entries.findIndex(({ term }, i) => after.log.entries[i]?.term !== term)
  return lost === -1 ? undefined : `${after.id} replaces entry ${before.log.base.index + lost + 1}`
}

function describeRoutine({ event, before, after }: Seen): string {
  const { id, log } = after
  if (isSnapshotCall({ before, after })) return `${id} is asked to take a snapshot`
  if (before.log.entries.length !== log.entries.length)
    return `${id} ${after.role === "leader" ? "appends" : "takes"} entry ${log.base.index + log.entries.length}`
  if (after.commitIndex > before.commitIndex) return `${id} commits up to ${after.commitIndex}`
  if ("from" in event) return `${id} hears from ${event.from}`
  return `${id}${{ propose: " refuses a client", heartbeatTimeout: "'s heartbeat is due", electionTimeout: "'s timer fires" }[event.type]}`
}

/** One line for the attacks on servers, and one for each way in which messages are attacked. */
function describeAttacks(attacks: readonly Attack[]): readonly string[] {
  const ms = (time: number): string => `${Number(time.toFixed(time < 10 ? 1 : 0))} ms`
  const onServers: string[] = []
  const receivers = new Map<string, ServerId[]>()
  for (const attack of attacks) {
    if ("server" in attack) {
      const forever = attack.kind === "isolate" ? "to the end" : "for good"
      onServers.push(`${attack.kind} ${attack.server} ${attack.for > attackTime ? forever : `for ${ms(attack.for)}`}`)
      continue
    }
    const lag =
      attack.kind === "drop" ? "" : attack.kind === "delay" ? ` by ${ms(attack.by)}` : ` after ${ms(attack.after)}`
    const what = `${attack.kind} ${nameOf(attack.message)}${lag}`
    receivers.set(what, [...(receivers.get(what) ?? []), attack.message.to])
  }
  const onMessages = [...receivers].map(([what, to]) => `${what} (to ${to.join(", ")})`)
  return [...(onServers.length > 0 ? [onServers.join(", ")] : []), ...onMessages]
}

/** A Raft behind `--program` has its own names for its messages. */
const nameOf = (message: Message): string => ("name" in message ? String(message.name) : message.type)
