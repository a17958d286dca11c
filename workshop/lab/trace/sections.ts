/**
 * Divides a run into sections, each of which the trace shows on one line. A section ends when something has been
 * achieved, such as an election or a commit, or when something has been done to the cluster.
 */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import { formatList } from "../../lib/text/list.ts"
import { isOutage } from "../../raft/scenes/outages.ts"
import type { ClusterState } from "../../raft/scenes/replay.ts"
import { describeStep } from "./headline.ts"
import { formatEntries, nodesAround, serverStepAt } from "./step.ts"
import type { EntryWithIndex, ServerStep } from "../../raft/scenes/server-step.ts"

/** The steps from `first` to `last`. */
export interface Section {
  readonly first: number
  readonly last: number
}

/** Whether something was done to the cluster from outside: a crash, an outage, or a change that a test has made. */
function isFault(state: ClusterState | undefined): boolean {
  const { action, sceneAction, testAction } = state ?? {}
  return (sceneAction !== undefined && isOutage(sceneAction)) || action?.type === "crash" || testAction !== undefined
}

/** Whether a step ends a section: it has a new leader, a new command, a leader's commit or a fault. */
export function isMilestone(states: readonly ClusterState[], at: number): boolean {
  const { action, stepRecord } = states[at] ?? {}
  if (isFault(states[at]) || action?.type === "propose") return true
  if (stepRecord && stepRecord.reads.length > 0) return true

  const step = serverStepAt(states, at)
  return (
    step !== undefined && (step.roleChange === "won" || (step.after.role === "leader" && step.committed.length > 0))
  )
}

/** More steps than this get a section of their own, or they would seem to be a part of the write that follows. */
const maxStepsBeforeWrite = 3

/**
 * @param ends  further steps at which a section ends, such as those with a note
 * @param alone  steps that get a section of their own
 */
export function sectionsOf(
  states: readonly ClusterState[],
  ends: readonly number[],
  alone: readonly number[],
): readonly Section[] {
  const sections: Section[] = []
  let first = 1

  for (let at = 1; at < states.length; at++) {
    const isLast = at === states.length - 1
    const isBoundary = ends.includes(at) || alone.includes(at) || alone.includes(at + 1) || isFault(states[at + 1])
    const precedesWrite = states[at + 1]?.action?.type === "propose" && at - first >= maxStepsBeforeWrite
    if (!isLast && !isBoundary && !precedesWrite && !isMilestone(states, at)) continue

    sections.push({ first, last: at })
    first = at + 1
  }
  return sections
}

/** Sums up a section in a few short sentences, the last of which is about its last step if that is a milestone. */
export function describeSection(states: readonly ClusterState[], { first, last }: Section): string {
  if (first === last) return describeStep(states, last)

  const endsInMilestone = isMilestone(states, last)
  const lastInSummary = endsInMilestone ? last - 1 : last
  const steps = Array.from({ length: lastInSummary - first + 1 }, (_, i) => serverStepAt(states, first + i))
  const taken = steps.filter((step) => step !== undefined)

  const nodes = nodesAround(states, first, last)
  const ending = serverStepAt(states, last)
  const winner = ending?.roleChange === "won" ? ending.after.id : undefined
  const sentences = [
    ...describeStepDowns(taken),
    ...describeLosses(taken, nodes),
    ...describeCopies(taken, nodes),
    ...describeElections(taken, winner),
  ]
    .toSorted((a, b) => taken.indexOf(a.since) - taken.indexOf(b.since))
    .map(({ text }) => text)
  if (endsInMilestone) sentences.push(describeStep(states, last))

  return sentences.length > 0 ? sentences.join(" ") : describeQuietSteps(taken, nodes)
}

const unique = (ids: readonly string[]): readonly string[] => [...new Set(ids)]

/** A sentence about one or more steps, of which `since` is the first. */
interface Sentence {
  readonly text: string
  readonly since: ServerStep
}

/** @param winner  the server whose election the section's last sentence already reports */
function describeElections(steps: readonly ServerStep[], winner: string | undefined): readonly Sentence[] {
  const elections = steps.filter((step) => step.roleChange === "started election" && step.after.id !== winner)
  const [since] = elections
  if (!since) return []

  const candidates = unique(elections.map(({ after }) => after.id))
  const verb = candidates.length === 1 ? "starts" : "start"
  const count = elections.length === 1 ? "an election" : `${elections.length} elections`
  return [{ text: `${formatList(candidates)} ${verb} ${count}.`, since }]
}

function describeStepDowns(steps: readonly ServerStep[]): readonly Sentence[] {
  const deposed = steps.filter(({ roleChange }) => roleChange === "stepped down")
  return deposed.map((step) => ({ text: `${step.after.id} steps down.`, since: step }))
}

function describeLosses(steps: readonly ServerStep[], nodes: readonly RaftNode[]): readonly Sentence[] {
  const losses = steps.filter(({ removed }) => removed.length > 0)
  return losses.map((step) => ({ text: `${step.after.id} loses ${formatEntries(step.removed, nodes)}.`, since: step }))
}

function describeCopies(steps: readonly ServerStep[], nodes: readonly RaftNode[]): readonly Sentence[] {
  const copies = steps.filter(({ received, added }) => received !== null && added.length > 0)
  const leaders = unique(copies.map(({ received }) => received?.from ?? ""))

  return leaders.flatMap((leader) => {
    const own = copies.filter(({ received }) => received?.from === leader)
    const [since] = own
    const entries = formatEntries(distinct(own.flatMap(({ added }) => added)), nodes)
    const followers = formatList(unique(own.map(({ after }) => after.id)))
    return since ? [{ text: `${leader} copies ${entries} to ${followers}.`, since }] : []
  })
}

const distinct = (entries: readonly EntryWithIndex[]): readonly EntryWithIndex[] => [
  ...new Map(entries.map((entry) => [JSON.stringify(entry), entry])).values(),
]

/** Describes steps in which no role and no log has changed. */
function describeQuietSteps(steps: readonly ServerStep[], nodes: readonly RaftNode[]): string {
  const serversThat = (did: (step: ServerStep) => boolean) => unique(steps.filter(did).map(({ after }) => after.id))

  const informed = serversThat(({ committed }) => committed.length > 0)
  if (informed.length > 0) {
    const entries = distinct(steps.flatMap(({ committed }) => committed))
    const news = `${formatEntries(entries, nodes)} ${entries.length > 1 ? "are" : "is"} committed`
    return `${formatList(informed)} ${informed.length > 1 ? "learn" : "learns"} that ${news}.`
  }

  const senders = unique(steps.flatMap(({ received }) => (received?.type === "AppendEntries" ? [received.from] : [])))
  const leaders = unique([...serversThat(({ received, sent }) => received === null && sent.length > 0), ...senders])
  if (leaders.length > 0) return `${formatList(leaders)} ${leaders.length > 1 ? "send" : "sends"} heartbeats.`

  const voters = serversThat(({ received, accepts }) => received?.type === "RequestVote" && accepts === true)
  if (voters.length > 0) return `${formatList(voters)} ${voters.length > 1 ? "give their votes" : "gives its vote"}.`

  return steps.length === 0 ? "No message arrives." : "Messages arrive, and no log changes."
}
