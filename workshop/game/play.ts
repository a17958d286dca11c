/**
 * Carries out the game's moves. One move stands for several of the lab's actions, such as a timeout or the delivery of
 * one message. This file has no I/O, clock or randomness.
 */
import type { Message, RaftNode, ServerId } from "../../projects/03-planning/contract.ts"
import type { Action } from "../../projects/08-testing/contract.ts"
import { isYes } from "../raft/scenes/scene.ts"
import { holdsMessage, serversIn, type Hold, type Move } from "./moves.ts"
import {
  isReply,
  messagesIn,
  nodeIn,
  replyTo,
  respond,
  withResult,
  writeName,
  type GameRaft,
  type Input,
  type GameState,
  type StepResult,
} from "./game-state.ts"
import { isSame } from "../lib/is-same.ts"

/** One of the lab's actions, and what it did. */
export interface Step {
  readonly action: Action
  readonly input: Input
  /** The server that acted, as it was before. */
  readonly before: RaftNode
  readonly result: StepResult
  readonly after: GameState
}

/** Why a move could not be carried out. */
export type MoveFailure =
  | { readonly kind: "no such server" | "named twice" | "nothing held" | "already holding" | "nothing to hold" }
  | { readonly kind: "not in this level" }
  | {
      readonly kind: "leads" | "not leader" | "not candidate" | "not member" | "too few votes"
      readonly server: ServerId
    }
  | { readonly kind: "unknown to"; readonly server: ServerId; readonly other: ServerId }
  | { readonly kind: "no vote"; readonly server: ServerId }
  | { readonly kind: "no change of members"; readonly server: ServerId }
  | { readonly kind: "throws"; readonly server: ServerId; readonly error: string }

/** A move, and all that it did. */
export interface PlayedMove {
  readonly move: Move
  readonly before: GameState
  readonly steps: readonly Step[]
  /**
   * The game state after the steps, even if the move failed. `playGame` discards it after a failure, whereas `playAll`
   * continues from it.
   */
  readonly after: GameState
  readonly failure: MoveFailure | null
}

export function play(raft: GameRaft, before: GameState, move: Move): PlayedMove {
  const inProgress = new MoveInProgress(raft, before)

  let failure: MoveFailure | null
  try {
    failure = checkNames(before, move) ?? inProgress.make(move)
  } catch (error) {
    if (!(error instanceof StepError)) throw error
    failure = { kind: "throws", server: error.server, error: error.message }
  }

  return { move, before, steps: inProgress.steps, after: inProgress.gameState, failure }
}

/** Whether a move has succeeded and changed something. The game undoes any other move. */
export const isEffective = ({ failure, before, after }: PlayedMove): boolean =>
  failure === null && !isSame(before, after)

/** Plays moves one after the other, and goes on after one that fails. */
export function playAll(raft: GameRaft, start: GameState, moves: readonly Move[]): readonly PlayedMove[] {
  const all: PlayedMove[] = []
  let gameState = start
  for (const move of moves) {
    const played = play(raft, gameState, move)
    all.push(played)
    gameState = played.after
  }
  return all
}

function checkNames({ nodes }: GameState, move: Move): MoveFailure | null {
  const names = serversIn(move)
  const allExist = names.every((name) => nodes.some(({ id }) => id === name))
  if (!allExist) return { kind: "no such server" }

  const hasDuplicate = names.some((name, i) => names.indexOf(name) < i)
  return hasDuplicate ? { kind: "named twice" } : null
}

/** An error from the Raft, as opposed to a bug in the game. */
class StepError extends Error {
  readonly server: ServerId

  constructor(server: ServerId, cause: unknown) {
    super(cause instanceof Error ? cause.message : String(cause))
    this.server = server
  }
}

// These inputs are shared objects, because `solve.ts` caches steps by the identity of their input.
const timeout: Input = { type: "electionTimeout" }
const heartbeat: Input = { type: "heartbeatTimeout" }
const restart: Input = { type: "restart" }

/**
 * The most steps in one move. A faulty Raft can keep two servers exchanging messages for ever, whereas a correct one
 * needs only a few messages for each entry.
 */
const maxSteps = 400

/** Carries out one move, and collects its steps. Each move's method returns why it failed, or `null` on success. */
class MoveInProgress {
  readonly steps: Step[] = []
  gameState: GameState
  readonly #raft: GameRaft

  constructor(raft: GameRaft, gameState: GameState) {
    this.#raft = raft
    this.gameState = gameState
  }

  make(move: Move): MoveFailure | null {
    if (move.kind === "deliver") return this.#release()

    const { server } = move
    const { role } = this.#node(server)
    const needsLeader =
      move.kind === "write" || move.kind === "replicate" || move.kind === "addServers" || move.kind === "read"
    if (needsLeader && role !== "leader") return { kind: "not leader", server }
    if (holdsMessage(move) && this.gameState.held) return { kind: "already holding" }

    switch (move.kind) {
      case "elect":
        return this.#elect(server, move.voters)
      case "timeout":
        return this.#timeOut(server)
      case "requestVote":
        return role === "candidate"
          ? this.#requestVote(server, move.other, move.hold)
          : { kind: "not candidate", server }
      case "write":
        return this.#write(server)
      case "replicate":
        return this.#replicate(server, move.other, move.hold)
      case "restart":
        this.#perform({ type: "crash", server }, server, restart)
        return null
      case "addServers":
        return this.#addServers(server)
      case "read":
        return this.#read(server, move.reachable)
    }
  }

  #write(server: ServerId): null {
    const { writes } = this.gameState
    this.gameState = { ...this.gameState, writes: writes + 1 }
    this.#propose(server, writeName(writes))
    return null
  }

  #elect(server: ServerId, voters: readonly ServerId[]): MoveFailure | null {
    const terms = [server, ...voters].map((id) => this.#node(id).currentTerm)
    const highestTerm = Math.max(...terms)
    while (this.#node(server).currentTerm <= highestTerm) {
      const failure = this.#timeOut(server)
      if (failure) return failure
    }

    for (const voter of voters) {
      const stepsBefore = this.steps.length
      const failure = this.#requestVote(server, voter, null)
      if (failure) return failure

      const voterStep = this.steps[stepsBefore]
      const reply = voterStep && replyTo({ from: server }, voterStep.result)
      if (!reply || !isYes(reply)) return { kind: "no vote", server }
    }

    return this.#node(server).role === "leader" ? null : { kind: "too few votes", server }
  }

  #timeOut(server: ServerId): MoveFailure | null {
    const { role, currentTerm } = this.#node(server)
    if (role === "leader") return { kind: "leads", server }

    const sent = this.#perform({ type: "timeout", server }, server, timeout)
    if (this.#node(server).currentTerm <= currentTerm) return { kind: "not member", server }

    const otherRequests = this.gameState.voteRequests.filter(({ from }) => from !== server)
    this.gameState = { ...this.gameState, voteRequests: [...otherRequests, ...sent] }
    return null
  }

  #requestVote(server: ServerId, other: ServerId, hold: Hold | null): MoveFailure | null {
    const request = this.gameState.voteRequests.find(({ from, to }) => from === server && to === other)
    if (!request) return { kind: "unknown to", server, other }
    if (hold === "request") return this.#hold(request)

    const reply = this.#deliver(request, "duplicate").find(({ to }) => to === server)
    if (hold === "reply") return reply ? this.#hold(reply) : { kind: "nothing to hold" }
    if (reply) this.#deliver(reply)
    return null
  }

  /**
   * Replicates the leader's log to `other`. It repeats heartbeats, and delivers all messages between the two servers,
   * until a round changes neither server. So the outcome does not depend on how a Raft batches its entries.
   */
  #replicate(server: ServerId, other: ServerId, hold: Hold | null): MoveFailure | null {
    const isBetween = ({ from, to }: Message): boolean => [from, to].every((id) => id === server || id === other)

    for (let round = 0; this.#node(server).role === "leader" && this.steps.length < maxSteps; round++) {
      const before = this.gameState
      const stepsBefore = this.steps.length
      const queue = this.#heartbeat(server).filter(isBetween)
      if (round === 0 && queue.length === 0) return { kind: "unknown to", server, other }

      // The loop also visits the messages that it adds to the queue.
      for (const message of queue) {
        if (this.#isToBeHeld(message, hold)) return this.#hold(message)
        if (this.steps.length >= maxSteps) continue

        const sent = this.#deliver(message)
        queue.push(...sent.filter(isBetween))
      }

      const isUnchanged = [server, other].every((id) => isSame(nodeIn(before, id), this.#node(id)))
      if (isUnchanged) {
        if (round > 0) this.steps.splice(stepsBefore) // nobody needs to see the round in which nothing happened
        break
      }
    }

    return hold === null ? null : { kind: "nothing to hold" }
  }

  /**
   * Whether this is the message to hold back: the first request that its receiver would accept, or the first successful
   * reply.
   */
  #isToBeHeld(message: Message, hold: Hold | null): boolean {
    if (hold === "reply") return isYes(message)
    if (hold === null || isReply(message)) return false

    const preview = this.#respond(this.#node(message.to), message) // leaves the game state as it is
    const reply = replyTo(message, preview)
    return reply !== undefined && isYes(reply)
  }

  #hold(held: Message): null {
    this.gameState = { ...this.gameState, held }
    return null
  }

  #release(): MoveFailure | null {
    const { held } = this.gameState
    if (!held) return { kind: "nothing held" }

    this.gameState = { ...this.gameState, held: null }
    // A candidate's request stays in flight, like all vote requests.
    const sent = this.#deliver(held, held.type === "RequestVote" ? "duplicate" : "deliver")
    for (const reply of sent.filter(isReply)) this.#deliver(reply)
    return null
  }

  #addServers(server: ServerId): MoveFailure | null {
    const all = this.gameState.nodes.map(({ id }) => id)
    if (this.#node(server).voters.length === all.length) return { kind: "no change of members", server }

    this.#propose(server, ["members", ...all].join(" "))
    const isDeclined = this.steps.some(({ result }) => result.effects.some(({ type }) => type === "declined"))
    return isDeclined ? { kind: "no change of members", server } : null
  }

  /** Delivers only the Confirm messages of the read and their replies, and no entries (section 8). */
  #read(server: ServerId, reachable: readonly ServerId[]): null {
    const { reads, saved } = this.gameState
    this.gameState = { ...this.gameState, reads: [...reads, { server, savedBefore: saved.length, answer: null }] }

    const getsThrough = ({ type, from, to }: Message): boolean =>
      type.startsWith("Confirm") && [from, to].every((id) => id === server || reachable.includes(id))
    const isWaiting = (): boolean => this.gameState.reads.at(-1)?.answer === null

    const queue = this.#propose(server, `read ${reads.length + 1}`).filter(getsThrough)
    // If an earlier read is still waiting, the leader sends no new Confirm until its next heartbeat, so trigger one.
    if (queue.length === 0 && reachable.length > 0 && isWaiting()) {
      const sent = this.#heartbeat(server)
      queue.push(...sent.filter(getsThrough))
    }

    for (const message of queue) {
      if (!isWaiting() || this.steps.length >= maxSteps) break

      const sent = this.#deliver(message)
      queue.push(...sent.filter(getsThrough))
    }
    return null
  }

  #heartbeat(server: ServerId): readonly Message[] {
    return this.#perform({ type: "heartbeat", server }, server, heartbeat)
  }

  #propose(server: ServerId, command: string): readonly Message[] {
    return this.#perform({ type: "propose", server, command }, server, { type: "propose", command })
  }

  #deliver(message: Message, type: "deliver" | "duplicate" = "deliver"): readonly Message[] {
    return this.#perform({ type, message }, message.to, message)
  }

  /** @returns the messages that the server sends */
  #perform(action: Action, server: ServerId, input: Input): readonly Message[] {
    const before = this.#node(server)
    const result = this.#respond(before, input)

    this.gameState = withResult(this.gameState, before, result)
    this.steps.push({ action, input, before, result, after: this.gameState })
    return messagesIn(result)
  }

  #respond(node: RaftNode, input: Input): StepResult {
    try {
      return respond(this.#raft, node, input)
    } catch (error) {
      throw new StepError(node.id, error)
    }
  }

  #node(id: ServerId): RaftNode {
    return nodeIn(this.gameState, id)
  }
}
