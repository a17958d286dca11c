import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Action } from "../../../projects/08-testing/contract.ts"
import { lastIndexOf, entryAt, type ClusterState } from "../../raft/scenes/replay.ts"
import { cite, expectedAnswer, type RaftRequest } from "../../raft/scenes/replies.ts"
import { html, type Markup } from "../../web/markup.ts"
import { isYes } from "../../raft/scenes/scene.ts"
import { describeAction, fieldsOf, isOpaque } from "./descriptions.ts"

/** A reader's prediction of whether a server accepts the next request. */
export interface Guess {
  readonly at: number
  readonly yes: boolean
}

/** Returns the request that an action delivers, and its receiver's state before delivery. */
function requestIn(action: Action | null, { nodes }: ClusterState): readonly [RaftRequest, RaftNode] | null {
  const message = action && "message" in action && action.type !== "drop" ? action.message : null
  const node = nodes.find(({ id }) => id === message?.to)
  if (message && isOpaque(message)) return null
  return node && (message?.type === "RequestVote" || message?.type === "AppendEntries") ? [message, node] : null
}

/** Returns every position at which the next action delivers a request. */
export const requestsIn = (states: readonly ClusterState[]): readonly number[] =>
  states.flatMap((state, at) => (requestIn(states[at + 1]?.action ?? null, state) ? [at] : []))

const verbs = { RequestVote: "vote for", AppendEntries: "accept this from" } as const

/** Asks for a prediction if the action delivers a request. */
export function questionView(action: Action | null, state: ClusterState): Markup | null {
  const [message, node] = requestIn(action, state) ?? []
  if (!action || !message || !node) return null
  return html`${describeAction(action)}. <b>Does ${node.id} ${verbs[message.type]} ${message.from}?</b>`
}

/**
 * Explains why a server accepted or refused the last request, or why a leader does or does not commit an entry.
 * @param guess  the reader's prediction
 */
export function reasonView(states: readonly ClusterState[], at: number, guess: Guess | null): Markup {
  const before = states[at - 1]
  const state = states[at]
  const [message, node] = (before && requestIn(state?.action ?? null, before)) ?? []
  const reply = state?.frame?.sent.find(({ to, type }) => to === message?.from && type.endsWith("Response"))
  if (!before || !state || !message || !node || !reply) return before && state ? commitView(before, state) : html``
  const said = isYes(reply)
  const [yes, why] = expectedAnswer(message, node)
  const isWrong = said !== yes && html` By the rules, it should say ${yes ? "yes" : "no"}:`
  return html`<p class="${isWrong && "bad"}">
    ${guess?.at === at - 1 && html`<b>${guess.yes === said ? "You were right." : "You were wrong."}</b>`} ${node.id}
    says ${said ? "yes" : "no"}${isWrong ? "." : ":"}${isWrong} ${why}.
  </p>`
}

/** Explains why a leader does or does not commit an entry stored on a majority of servers. */
function commitView({ nodes }: ClusterState, { action, nodes: after }: ClusterState): Markup {
  const { type, to } = action && "message" in action && action.type !== "drop" ? action.message : {}
  const [previous, leader] = [nodes, after].map((list) => list.find(({ id }) => id === to))
  if (type !== "AppendEntriesResponse" || !previous || leader?.role !== "leader" || leader.oldVoters.length > 0) {
    return html``
  }
  const matchIndexes = leader.voters
    .map((id) => (id === to ? lastIndexOf(leader.log) : (leader.matchIndex[id] ?? 0)))
    .toSorted((a, b) => b - a)
  const index = matchIndexes[Math.floor(matchIndexes.length / 2)] ?? 0
  const term = entryAt(leader.log, index)?.term
  if (index <= previous.commitIndex || term === undefined) return html``
  const commits = leader.commitIndex >= index
  const mustCommit = term === leader.currentTerm
  const rule = mustCommit
    ? "it is from the leader's own term"
    : `the entry is from term ${term}, but ${leader.id} is in term ${leader.currentTerm}. A leader only counts copies of entries from its own term`
  const isWrong = commits !== mustCommit && `, but it should${mustCommit ? "" : " not"}`
  return html`<p class="${isWrong && "bad"}">
    A majority has entry ${index}. ${leader.id} ${commits ? "commits it" : "does not commit it"}${isWrong}: ${rule}
    ${cite("5.4.2")}.
  </p>`
}

/**
 * Returns the position of the last action that changed a field such as `n1 votedFor` or `n1 log.3`; 0 if there is none.
 */
export function lastChangeOf(states: readonly ClusterState[], at: number, field: string): number {
  const [id, name = "", index] = field.split(/[ .]/)
  const valueAt = (step: number): string | undefined => {
    const node = states[step]?.nodes.find((each) => each.id === id)
    return index === undefined ? fieldsOf(node)[name] : JSON.stringify(node && entryAt(node.log, Number(index)))
  }
  while (at > 0 && valueAt(at) === valueAt(at - 1)) at--
  return at
}
