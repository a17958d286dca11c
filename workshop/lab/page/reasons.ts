/** Asks the reader to predict a server's reply, and explains replies and commits afterwards. */
import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Action } from "../../../projects/08-testing/contract.ts"
import { lastIndex, entryAt, type ClusterState } from "../../raft/scenes/replay.ts"
import { cite, expectedReply, type RaftRequest } from "../../raft/scenes/replies.ts"
import { html, type Markup } from "../../web/markup.ts"
import { isYes } from "../../raft/scenes/scene.ts"
import { describeAction, fieldsOf, isProgramMessage } from "./descriptions.ts"

/** A reader's prediction of whether a server accepts the next request. */
export interface Guess {
  readonly at: number
  readonly yes: boolean
}

/** The message that an action delivers, if any. */
export const deliveredMessage = (action: Action | null | undefined): Message | null =>
  action?.type === "deliver" || action?.type === "duplicate" ? action.message : null

interface Delivery {
  readonly request: RaftRequest
  /** The receiving server's state before the request arrives. */
  readonly receiver: RaftNode
}

/** Returns the RequestVote or AppendEntries that an action delivers in a state. */
function deliveryIn(action: Action | null | undefined, { nodes }: ClusterState): Delivery | null {
  const request = deliveredMessage(action)
  if (!request || isProgramMessage(request)) return null
  if (request.type !== "RequestVote" && request.type !== "AppendEntries") return null

  const receiver = nodes.find(({ id }) => id === request.to)
  return receiver ? { request, receiver } : null
}

/** Returns the index of every step after which the next action delivers a RequestVote or an AppendEntries. */
export function requestsIn(states: readonly ClusterState[]): readonly number[] {
  const stepIndexes: number[] = []
  for (const [at, state] of states.entries()) {
    if (deliveryIn(states[at + 1]?.action, state)) stepIndexes.push(at)
  }
  return stepIndexes
}

const verbs = { RequestVote: "vote for", AppendEntries: "accept this from" } as const

/** Asks for a prediction if the action delivers a request. */
export function questionView(action: Action | null, state: ClusterState): Markup | null {
  const delivery = deliveryIn(action, state)
  if (!action || !delivery) return null

  const { request, receiver } = delivery
  return html`${describeAction(action)}. <b>Does ${receiver.id} ${verbs[request.type]} ${request.from}?</b>`
}

/**
 * Explains why a server accepted or refused the last request, or why a leader does or does not commit an entry.
 * @param guess  the reader's prediction
 */
export function reasonView(states: readonly ClusterState[], at: number, guess: Guess | null): Markup {
  const before = states[at - 1]
  const state = states[at]
  if (!before || !state) return html``

  const delivery = deliveryIn(state.action, before)
  const reply = state.stepRecord?.sent.find(
    ({ to, type }) => to === delivery?.request.from && type.endsWith("Response"),
  )
  if (!delivery || !reply) return commitView(before, state)

  const hasJustGuessed = guess?.at === at - 1
  return replyView(delivery, isYes(reply), hasJustGuessed ? guess : null)
}

const formatAnswer = (accepts: boolean): string => (accepts ? "yes" : "no")

function replyView({ request, receiver }: Delivery, accepts: boolean, guess: Guess | null): Markup {
  const feedback = guess && html`<b>${guess.yes === accepts ? "You were right." : "You were wrong."}</b>`
  const answer = `${receiver.id} says ${formatAnswer(accepts)}`

  const expected = expectedReply(request, receiver)
  if (accepts === expected.accepts) return html`<p>${feedback} ${answer}: ${expected.why}.</p>`

  return html`<p class="bad">
    ${feedback} ${answer}. By the rules, it should say ${formatAnswer(expected.accepts)}: ${expected.why}.
  </p>`
}

/** Explains why a leader does or does not commit an entry stored on a majority of servers. */
function commitView(before: ClusterState, after: ClusterState): Markup {
  const message = deliveredMessage(after.action)
  if (message?.type !== "AppendEntriesResponse") return html``

  const previous = before.nodes.find(({ id }) => id === message.to)
  const leader = after.nodes.find(({ id }) => id === message.to)
  if (!previous || leader?.role !== "leader" || leader.oldVoters.length > 0) return html``

  const index = highestIndexOnMajority(leader)
  const term = entryAt(leader.log, index)?.term
  if (index <= previous.commitIndex || term === undefined) return html``

  const commits = leader.commitIndex >= index
  const mustCommit = term === leader.currentTerm
  const isWrong = commits !== mustCommit
  const decision = commits ? "commits it" : "does not commit it"
  const correction = mustCommit ? ", but it should" : ", but it should not"
  const rule = mustCommit
    ? "it is from the leader's own term"
    : `the entry is from term ${term}, but ${leader.id} is in term ${leader.currentTerm}. A leader only counts copies of entries from its own term`

  return html`<p class="${isWrong && "bad"}">
    A majority has entry ${index}. ${leader.id} ${decision}${isWrong && correction}: ${rule} ${cite("5.4.2")}.
  </p>`
}

function highestIndexOnMajority({ id, log, voters, matchIndex }: RaftNode): number {
  const indexes = voters.map((voter) => (voter === id ? lastIndex(log) : (matchIndex[voter] ?? 0)))
  const descending = indexes.toSorted((a, b) => b - a)
  return descending[Math.floor(voters.length / 2)] ?? 0
}

/**
 * Returns the index of the last step, up to `at`, that changed a field such as `n1 votedFor` or `n1 log.3`; 0 if there
 * is none.
 */
export function lastChangeOf(states: readonly ClusterState[], at: number, field: string): number {
  const [id, name = "", index] = field.split(/[ .]/)
  const valueAt = (step: number): string | undefined => {
    const node = states[step]?.nodes.find((server) => server.id === id)
    if (index === undefined) return fieldsOf(node)[name]
    return node && JSON.stringify(entryAt(node.log, Number(index)))
  }

  let step = at
  while (step > 0 && valueAt(step) === valueAt(step - 1)) step--
  return step
}
