/**
 * The game's state, which is everything that the outcome of the next move depends on, and how a server's step changes
 * it.
 */
import type {
  Effect,
  Entry,
  Index,
  Message,
  RaftEvent,
  RaftNode,
  ServerId,
  Stepped,
  Term,
} from "../../projects/03-planning/contract.ts"
import type { FullEffect } from "../../projects/11-the-rest-of-raft/contract.ts"
import type { AnyMessage } from "../raft/scenes/scene.ts"

type GameEffect = Effect | Extract<FullEffect, { readonly type: "readable" | "notReadable" | "declined" }>

/** What one step of a server returns: its new state and its effects. */
export type StepResult = Stepped<RaftNode, GameEffect>

/** A Raft implementation that the game can run: that of projects 4 to 7, or project 11's `as-raft.ts`. */
export interface GameRaft {
  initialNode(id: ServerId, servers: readonly ServerId[]): RaftNode
  step(node: RaftNode, event: RaftEvent): StepResult
  readonly restart?: (node: RaftNode) => RaftNode
}

/** A write that a server has applied. The game calls it "saved", the paper "committed". */
export interface SavedWrite {
  readonly index: Index
  readonly entry: Entry & { readonly command: string }
  /**
   * The first leader that applied the write or, if no leader has yet, the first server that did. `term` and `byLeader`
   * describe that server at that time.
   */
  readonly by: ServerId
  readonly term: Term
  readonly byLeader: boolean
}

interface ClientRead {
  readonly server: ServerId
  /** How many writes of `GameState.saved` were there when the read began. The answer must have them all. */
  readonly savedBefore: number
  /** The writes that the client saw; `null` until the server answers. */
  readonly answer: readonly string[] | null
}

export interface GameState {
  readonly nodes: readonly RaftNode[]
  /** The one message that the network keeps back. All others that a move does not deliver are lost. */
  readonly held: Message | null
  /**
   * The requests of each server's last election. They stay in flight, so that a candidate can ask in a later move.
   */
  readonly voteRequests: readonly Message[]
  readonly saved: readonly SavedWrite[]
  /** How many writes clients have sent so far. It decides the next write's name. */
  readonly writes: number
  readonly reads: readonly ClientRead[]
}

export function newGameState(raft: GameRaft, servers: number): GameState {
  const ids = Array.from({ length: servers }, (_, i) => `n${i + 1}`)
  return {
    nodes: ids.map((id) => raft.initialNode(id, ids)),
    held: null,
    voteRequests: [],
    saved: [],
    writes: 0,
    reads: [],
  }
}

export function nodeIn({ nodes }: Pick<GameState, "nodes">, id: ServerId): RaftNode {
  const node = nodes.find((server) => server.id === id)
  if (!node) throw new RangeError(`there is no server ${id}`)
  return node
}

/** What a server gets: an event, or a restart. */
export type Input = RaftEvent | { readonly type: "restart" }

/** Passes an input to a server. A restart keeps the persistent state of Figure 2, unless the Raft says otherwise. */
export function respond(raft: GameRaft, node: RaftNode, input: Input): StepResult {
  if (input.type !== "restart") return raft.step(node, input)

  const { id, voters, oldVoters, currentTerm, votedFor, log } = node
  const state = raft.restart?.(node) ?? { ...raft.initialNode(id, voters), oldVoters, currentTerm, votedFor, log }
  return { state, effects: [], because: [] }
}

export function messagesIn({ effects }: Pick<StepResult, "effects">): readonly Message[] {
  return effects.filter((effect) => effect.type === "send").map(({ message }) => message)
}

export const isReply = ({ type }: Pick<AnyMessage, "type">): boolean => type.endsWith("Response")

/** The reply that a step sends to the sender of `request`. */
export const replyTo = (request: Pick<Message, "from">, result: Pick<StepResult, "effects">): Message | undefined =>
  messagesIn(result).find((message) => message.to === request.from && isReply(message))

/** Returns the names of the clients' writes in some entries, without no-op and configuration entries. */
export const writesIn = (entries: readonly Entry[]): readonly string[] =>
  entries.map(({ command }) => command).filter((command) => typeof command === "string")

/** The answers that reads have got between two game states. */
export function newReadAnswers(before: GameState, after: GameState): readonly (readonly string[])[] {
  const unansweredBefore = after.reads.filter((_, i) => !before.reads[i]?.answer)
  return unansweredBefore.map(({ answer }) => answer).filter((answer) => answer !== null)
}

/** Returns the name of a write, given how many came before it: A, B, C and so on. */
export const writeName = (count: number): string => "ABCDEFGHIJKLMNOPQRSTUVWXYZ"[count] ?? `W${count + 1}`

/** The game state after a server's step: with its new state, and what it has told the clients. */
export function withResult(gameState: GameState, before: RaftNode, result: StepResult): GameState {
  return {
    nodes: gameState.nodes.map((node) => (node === before ? result.state : node)),
    held: gameState.held,
    voteRequests: gameState.voteRequests,
    saved: withSavedWrites(gameState.saved, before, result),
    writes: gameState.writes,
    reads: withAnswers(gameState.reads, result),
  }
}

function withAnswers(reads: readonly ClientRead[], { state, effects }: StepResult): readonly ClientRead[] {
  for (const effect of effects) {
    if (effect.type !== "readable") continue

    const answer = writesIn(state.log.entries.slice(0, state.lastApplied))
    const answeredAt = effect.read - 1 // reads are numbered from 1
    reads = reads.map((read, i) => (i === answeredAt ? { ...read, answer } : read))
  }
  return reads
}

function withSavedWrites(saved: readonly SavedWrite[], before: RaftNode, result: StepResult): readonly SavedWrite[] {
  const { id, role, currentTerm } = result.state

  for (const { index, entry } of entriesTreatedAsSaved(before, result)) {
    const { term, command } = entry
    if (typeof command !== "string") continue

    const write = { index, entry: { term, command }, by: id, term: currentTerm, byLeader: role === "leader" }
    const at = saved.findIndex((known) => known.index === index && known.entry.command === command)
    if (at === -1) {
      saved = [...saved, write]
    } else if (write.byLeader && !saved[at]?.byLeader) {
      // In a flawed Raft, a follower can apply a write before its leader does. Record the leader instead, since only a
      // leader tells the client.
      saved = saved.with(at, write)
    }
  }
  return saved
}

/**
 * The entries that a step applies. If the step changes the log, those up to `lastApplied` are included too: a flawed
 * Raft can overwrite an applied entry, and then treats the new one as saved without applying it.
 */
function entriesTreatedAsSaved(
  before: RaftNode,
  { state, effects }: StepResult,
): readonly { index: Index; entry: Entry }[] {
  const applied = effects.filter((effect) => effect.type === "apply")
  if (state.log === before.log) return applied

  const { base, entries } = state.log
  const appliedCount = Math.max(0, before.lastApplied - base.index)
  const earlier = entries.slice(0, appliedCount).map((entry, i) => ({ index: base.index + i + 1, entry }))
  return [...earlier, ...applied]
}
