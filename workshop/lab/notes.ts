/** A scene's notes and questions: which of them apply to a run, and how far the reader may look ahead. */
import type { ServerId } from "../../projects/03-planning/contract.ts"
import { deliveredMessage, type ClusterState } from "../raft/scenes/replay.ts"
import type { RaftRequest } from "../raft/scenes/replies.ts"
import { isProgramMessage, type Note, type Scene } from "../raft/scenes/scene.ts"
import { replicationScenes } from "../raft/scenes/scene-menu.ts"

export type Question =
  /** The reader predicts the reply to the request that the next step delivers. */
  | { readonly kind: "reply"; readonly text: string }
  /** A note ends with a question, which the next note answers. */
  | { readonly kind: "note"; readonly text: string }

export interface Quiz {
  readonly states: readonly ClusterState[]
  readonly notes: readonly Note[]
  /** Whether the reader wants to predict every reply. */
  readonly isPredicting: boolean
}

/** The question that the reader is asked after step `at`, if there is one. */
export function questionAt({ states, notes, isPredicting }: Quiz, at: number): Question | null {
  const note = notes.find((candidate) => candidate.at === at && candidate.ask === true)
  if (!note && !isPredicting) return null

  const request = requestAt(states, at + 1)
  if (request) {
    const verb = request.type === "RequestVote" ? `vote for ${request.from}` : `accept ${request.from}'s message`
    return { kind: "reply", text: `Does ${request.to} ${verb}?` }
  }
  return note ? { kind: "note", text: lastSentenceOf(note.text) } : null
}

function requestAt(states: readonly ClusterState[], at: number): RaftRequest | null {
  const message = deliveredMessage(states[at]?.action)
  if (!message || isProgramMessage(message)) return null
  return message.type === "RequestVote" || message.type === "AppendEntries" ? message : null
}

const lastSentenceOf = (text: string): string => text.split(/(?<=[.?]) /).at(-1) ?? text

/**
 * The last step that the page may show without giving an answer away.
 * @param furthest  the furthest step that the reader has been at
 */
export function lastUnspoiledStep(quiz: Quiz, furthest: number): number {
  const last = quiz.states.length - 1
  for (let at = furthest; at < last; at++) if (questionAt(quiz, at)) return at
  return last
}

/** The servers that the next note calls cut off, except for those that still exchange a message before that note. */
export function cutOffByNotes({ states, notes }: Quiz, at: number): readonly ServerId[] {
  const nextNote = notes.find((note) => note.at >= at)
  if (!nextNote?.away) return []

  const messages = states.slice(at + 1, nextNote.at + 1).flatMap(({ action }) => deliveredMessage(action) ?? [])
  return nextNote.away.filter((id) => !messages.some(({ from, to }) => id === from || id === to))
}

/** The note with which a failed scenario of the checklist ends, if the scene is one. */
export const failureNoteIn = (notes: readonly Note[]): Note | undefined =>
  notes.find(({ failure }) => failure !== undefined)

const replicationProject = 5

/**
 * The last project whose rules explain a scene's correct steps. The scenes about log replication need elections and
 * commits to set up their logs, but their readers have yet to discover the rules for those.
 */
export function lastExplainedProject({ title }: Scene, courseScenes: Readonly<Record<string, Scene>>): number {
  return replicationScenes.some((name) => courseScenes[name]?.title === title) ? replicationProject : Infinity
}
