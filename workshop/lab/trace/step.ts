/** Finds the step that a server took at a position of a replay, and names its entries and messages. */
import type { Json, RaftNode } from "../../../projects/03-planning/contract.ts"
import { isSame } from "../../lib/is-same.ts"
import { formatList } from "../../lib/text/list.ts"
import { deliveredMessage, type ClusterState } from "../../raft/scenes/replay.ts"
import { truncate } from "../../web/board/draw-row.ts"
import { nameIfAmbiguous, shownEntry } from "../../web/board/row.ts"
import { analyzeStep, type EntryWithIndex, type ServerStep } from "../../raft/scenes/server-step.ts"

/** Every part of the page asks for every step, and comparing two long logs is slow. */
const known = new WeakMap<ClusterState, ServerStep | undefined>()

/** Returns `undefined` if no server has taken step `at`, as when a message is lost. */
export function serverStepAt(states: readonly ClusterState[], at: number): ServerStep | undefined {
  const previous = states[at - 1]
  const state = states[at]
  if (!previous || !state) return undefined

  if (!known.has(state)) known.set(state, compareStates(previous, state))
  return known.get(state)
}

/** The events behind those actions that `analyzeStep` must tell from the others. */
const eventTypes = new Map<string | undefined, string>([
  ["timeout", "electionTimeout"],
  ["crash", "restart"],
])

function compareStates(previous: ClusterState, { action, stepRecord }: ClusterState): ServerStep | undefined {
  const after = stepRecord?.after
  const before = previous.nodes.find(({ id }) => id === after?.id)
  if (!stepRecord || !after || !before) return undefined

  const event = deliveredMessage(action) ?? { type: eventTypes.get(action?.type) ?? "other" }
  return analyzeStep({ before, after, event, sent: stepRecord.sent })
}

const maxNamedEntries = 3
const maxCommandLength = 24

/** Names a command in a sentence. The lab's own commands, such as x=1, need no quotes, but a test's may. */
export function nameCommand(command: Json): string {
  if (command === null) return "a no-op entry"
  if (typeof command === "object" && "oldVoters" in command) return "a configuration entry"

  // The suites make up commands such as x=2.1 from an entry's index and term. Its index is easier to find.
  const madeUpFor = typeof command === "string" ? /^x=(\d+)\.\d+$/.exec(command)?.[1] : undefined
  if (madeUpFor !== undefined) return `entry ${madeUpFor}`

  const isPlain = typeof command === "string" && /^[a-z][\w=.]*$/i.test(command)
  return isPlain ? command : truncate(JSON.stringify(command), maxCommandLength)
}

/**
 * Names entries by their commands, as in "x=1 and x=2", or counts them if there are many or some are alike.
 * @param nodes  the servers whose entries these must not be confused with
 */
export function formatEntries(entries: readonly EntryWithIndex[], nodes: readonly RaftNode[]): string {
  const commands = new Set(entries.map(({ command }) => nameCommand(command)))
  if (commands.size < entries.length || entries.length > maxNamedEntries) return `${entries.length} entries`

  return formatList(
    entries.map((entry) => nameIfAmbiguous(nodes, entry.index, shownEntry(entry)) ?? nameCommand(entry.command)),
  )
}

/** The servers as they are before the steps from `first` to `last`, and as they are after them. */
export function nodesAround(states: readonly ClusterState[], first: number, last = first): readonly RaftNode[] {
  return [states[first - 1], states[last]].flatMap((state) => state?.nodes ?? [])
}

/** The step that has sent the message which step `at` delivers or loses. It is `null` if a test has invented that. */
export function sendingStepOf(states: readonly ClusterState[], at: number): number | null {
  const action = states[at]?.action
  if (!action || !("message" in action)) return null

  const { message } = action
  const earlier = states.slice(0, at).map(({ stepRecord }) => stepRecord?.sent ?? [])
  let step = earlier.findLastIndex((sent) => sent.includes(message))

  // The run of a test has a copy of the message.
  if (step === -1) {
    step = earlier.findLastIndex((sent) => sent.some((other) => other.to === message.to && isSame(other, message)))
  }
  return step === -1 ? null : step
}
