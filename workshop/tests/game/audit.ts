/**
 * Checks all that the game says about a move against what the servers did. The game tells a move as a `Narration`,
 * which consists of "segments": one for each step of a server, one for each reply to the client, and a last one that
 * sums up.
 */
import { playGame, type RaftPair } from "../../game/game.ts"
import type { Level } from "../../game/level.ts"
import { formatMoves, parseMoves, type Move } from "../../game/moves.ts"
import { play, type Step } from "../../game/play.ts"
import { respond, type GameRaft, type StepResult } from "../../game/game-state.ts"
import { sentencesIn, type Segment, type Narration } from "../../game/narration.ts"
import { replayOnRaft } from "../../game/trial.ts"
import { isSame } from "./games.ts"
import { agrees, hasEffect, messageOf, replyIn, type Facts, type SentenceCheck } from "./facts.ts"
import { labelChecks, harmChecks, moveChecks } from "./move-checks.ts"
import { stepChecks } from "./step-checks.ts"

/** Reasons that may be true of a server's state, but that the level's flawed Raft does not act on. */
const falseReasons: Readonly<Record<string, RegExp>> = {
  "anyone-can-lead": /refuses to vote/,
  "vote-often": /already voted/,
  echo: /has counted/,
  "old-king": /the message is from term/,
  "longest-log": /its last entry is from/,
  "close-enough": /refuses: its entry/,
  "yesterdays-vote": /it is for term/,
  "figure-8": /from an earlier term/,
  "old-news": /no majority has confirmed/,
  "first-day": /from its own term/,
  "two-majorities": /the old/,
}

const takenBackSentence = "The move is taken back, with all that it did, so you need not undo it."

export class Audit {
  /** For each kind of fault, the shortest report. */
  readonly faults = new Map<string, string>()
  readonly #unused = new Set([...stepChecks, ...moveChecks, ...harmChecks, ...labelChecks])
  #where = ""

  /** The kinds of sentence that have not occurred. */
  get unused(): readonly string[] {
    return [...this.#unused].map(({ pattern }) => pattern.source)
  }

  /**
   * Checks a game on the level's Raft.
   * @param skip  how many of its moves have been checked already
   */
  checkGame(level: Level, raftPair: RaftPair, moves: readonly Move[], skip = 0): void {
    const { narrations, refused, harm } = playGame(level, raftPair, moves)
    const allNarrations = refused ? [...narrations, refused] : narrations
    const hasFlaw = raftPair.flawed !== raftPair.real

    for (const [i, narration] of allNarrations.entries()) {
      if (i < skip) continue

      this.#where = `${level.id}: ${formatMoves(moves.slice(0, i + 1))}`
      const whole = this.#checkNarration(narration, raftPair.flawed, raftPair.real)

      const saysTakenBack = sentencesIn(narration).some(({ text }) => /taken back|does not count\.$/.test(text))
      const isTakenBack = narration === refused
      if (saysTakenBack !== isTakenBack) this.#report("says wrongly whether the move counts")

      if (hasFlaw) this.#checkReasons(level, narration)
      if (harm && narration === narrations.at(-1)) this.#checkSentence(harmChecks, harm.sentence, whole)
    }
  }

  /** Checks the replay on real Raft. */
  checkTrial(level: Level, raftPair: RaftPair, moves: readonly Move[]): void {
    for (const [i, narration] of replayOnRaft(raftPair.real, level, raftPair, moves).narrations.entries()) {
      this.#where = `${level.id}, on real Raft: ${formatMoves(moves.slice(0, i + 1))}`
      this.#checkNarration(narration, raftPair.real, raftPair.real)
    }
  }

  #checkReasons(level: Level, narration: Narration): void {
    for (const { text, kind } of sentencesIn(narration)) {
      if (kind !== "flaw" && falseReasons[level.id]?.test(text)) this.#report(`is not this Raft's reason: ${text}`)
    }
  }

  /** @returns the facts about the whole move */
  #checkNarration(narration: Narration, raft: GameRaft, real: GameRaft): Facts {
    const [move = { kind: "deliver" }] = parseMoves(narration.move)
    const steps = narration.segments.length === 1 ? [] : play(raft, narration.before, move).steps
    const segments = [...narration.segments]
    let isFlawTold = false

    for (const [i, step] of steps.entries()) {
      // Several timeouts in a row share one segment.
      if (step.input.type === "electionTimeout" && steps[i + 1]?.input.type === "electionTimeout") continue

      const before = steps[i - 1]?.after ?? narration.before
      const { input, after, result } = step
      const facts = { move, before, after, input, effects: result.effects, steps: steps.slice(0, i + 1) }
      const realResult = raft === real ? result : respond(real, step.before, input)

      const repliesToClient = segments[1]?.flight?.to === "client"
      const segmentsOfStep = segments.splice(0, repliesToClient ? 2 : 1)

      for (const segment of segmentsOfStep) {
        this.#checkSegment(segment, facts, stepChecks)

        const flaw = segment.sentences.find(({ kind }) => kind === "flaw")
        if (!flaw) continue

        if (raft === real) this.#report("finds a flaw in real Raft")
        this.#checkFlaw(flaw.text, facts, step, realResult)
        isFlawTold = true
      }

      if (!isFlawTold && !isSame(visiblePart(result), visiblePart(realResult))) {
        this.#report("does not say that the flaw shows")
      }
    }

    const whole = {
      move,
      before: narration.before,
      after: narration.after,
      input: narration.after.held,
      effects: [],
      steps,
    }
    if (segments.length !== 1) this.#report("has other segments than steps")
    for (const segment of segments) this.#checkSegment(segment, whole, [...stepChecks, ...moveChecks])
    return whole
  }

  #checkSegment({ flight, sentences, after }: Segment, facts: Facts, checks: readonly SentenceCheck[]): void {
    if (!isSame(after.nodes, facts.after.nodes)) this.#report("shows other states")
    if (flight) this.#checkSentence(labelChecks, flight.words, facts)
    const message = messageOf(facts)

    if (flight && message && flight.to !== "client") {
      const fromMatches = flight.from === message.from || flight.from === "network"
      const toMatches = flight.to === message.to || flight.to === "network"
      if (flight.term !== message.term || !fromMatches || !toMatches) {
        this.#report("shows another message")
      }
    }

    for (const { text, kind } of sentences) {
      if (kind === "flaw" || text === takenBackSentence) continue

      const [, harm] = /^(.+) That is harm too, but it is not the goal here\.$/.exec(text) ?? []
      if (harm === undefined) this.#checkSentence(checks, text, facts)
      else this.#checkSentence(harmChecks, harm, facts)
    }
  }

  /** What follows "In real Raft," must be true of real Raft's step. */
  #checkFlaw(text: string, facts: Facts, { result }: Step, realResult: StepResult): void {
    const nodes = facts.before.nodes.map((node) => (node.id === realResult.state.id ? realResult.state : node))
    const clause = text.replace("The flaw shows here. In real Raft, ", "")
    this.#checkSentence(stepChecks, clause, {
      ...facts,
      after: { ...facts.before, nodes },
      effects: realResult.effects,
    })

    // Only a read can be answered too early because of an earlier step.
    if (isSame(visiblePart(result), visiblePart(realResult)) && !hasEffect(result, "readable")) {
      this.#report(`finds a flaw where real Raft does the same: ${text}`)
    }
  }

  #checkSentence(checks: readonly SentenceCheck[], text: string, facts: Facts): void {
    for (const check of checks) {
      const { pattern, isTrue } = check
      const found = pattern.exec(text.replace(/\.$/, ""))
      if (!found) continue

      this.#unused.delete(check)

      // A group that took no part in the match is undefined.
      const groups = found.slice(1).map((group: string | undefined) => group ?? "")
      if (!isTrue(facts, ...groups)) this.#report(`is false: ${text}`)
      return
    }

    this.#report(`has no check: ${text}`)
  }

  #report(problem: string): void {
    // Faults that differ only in numbers or in the names of writes are of one kind.
    const kind = problem.replace(/\d+|\b[A-Z]\b/g, "_")
    const report = `${this.#where} → ${problem}`
    if (report.length < (this.faults.get(kind)?.length ?? Infinity)) this.faults.set(kind, report)
  }
}

/** What a player can see of a step, or is told about it. */
function visiblePart(result: StepResult): unknown {
  const { role, currentTerm, votedFor, votesGranted, log, commitIndex, matchIndex, voters, oldVoters } = result.state
  const state = { role, currentTerm, votedFor, votesGranted, log, commitIndex, matchIndex, voters, oldVoters }
  return { state, accepts: agrees(replyIn(result)), answersRead: hasEffect(result, "readable") }
}
