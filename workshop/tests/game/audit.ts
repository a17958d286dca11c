/** Checks all that the game says in a move against what the servers did. */
import { playGame, type Rafts } from "../../game/game.ts"
import type { Level } from "../../game/level.ts"
import { formatMoves, parseMoves, type Move } from "../../game/moves.ts"
import { play, type Step } from "../../game/play.ts"
import { respond, type GameRaft, type Result } from "../../game/position.ts"
import { sentencesIn, type Beat, type Story } from "../../game/story.ts"
import { tryOn } from "../../game/trial.ts"
import { isSame } from "./games.ts"
import { agrees, hasEffect, messageOf, replyIn, type Moment, type Row } from "./moment.ts"
import { flightRows, harmRows, moveRows } from "./move-rows.ts"
import { stepRows } from "./step-rows.ts"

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

export class Audit {
  /** For each kind of fault, the shortest report. */
  readonly faults = new Map<string, string>()
  readonly #unused = new Set([...stepRows, ...moveRows, ...harmRows, ...flightRows])
  #where = ""

  /** The kinds of sentence that have not occurred. */
  get unused(): readonly string[] {
    return [...this.#unused].map(([pattern]) => pattern.source)
  }

  /**
   * Checks a game on the level's Raft.
   * @param skip  how many of its moves have been checked already
   */
  game(level: Level, rafts: Rafts, moves: readonly Move[], skip = 0): void {
    const { stories, refused, harm } = playGame(level, rafts, moves)
    for (const [i, story] of [...stories, ...(refused ? [refused] : [])].entries()) {
      if (i < skip) continue
      this.#where = `${level.id}: ${formatMoves(moves.slice(0, i + 1))}`
      const whole = this.#story(story, rafts.flawed, rafts.real)
      const isTakenBack = sentencesIn(story).some(({ text }) => /taken back|does not count\.$/.test(text))
      if (isTakenBack !== (story === refused)) this.#fault("says wrongly whether the move counts")
      for (const { text, kind } of rafts.flawed === rafts.real ? [] : sentencesIn(story)) {
        if (kind !== "flaw" && falseReasons[level.id]?.test(text)) this.#fault(`is not this Raft's reason: ${text}`)
      }
      if (harm && story === stories.at(-1)) this.#check(harmRows, harm.sentence, whole)
    }
  }

  /** Checks the replay on real Raft. */
  trial(level: Level, rafts: Rafts, moves: readonly Move[]): void {
    for (const [i, story] of tryOn(rafts.real, level, rafts, moves).stories.entries()) {
      this.#where = `${level.id}, on real Raft: ${formatMoves(moves.slice(0, i + 1))}`
      this.#story(story, rafts.real, rafts.real)
    }
  }

  /** @returns the whole move as a moment */
  #story(story: Story, raft: GameRaft, real: GameRaft): Moment {
    const [move = { kind: "deliver" }] = parseMoves(story.move)
    const steps = story.beats.length === 1 ? [] : play(raft, story.before, move).steps
    const beats = [...story.beats]
    let isFlawTold = false
    for (const [i, step] of steps.entries()) {
      if (step.input.type === "electionTimeout" && steps[i + 1]?.input.type === "electionTimeout") continue
      const was = steps[i - 1]?.after ?? story.before
      const { input, after: now, result } = step
      const moment = { move, was, now, input, effects: result.effects, steps: steps.slice(0, i + 1) }
      const right = raft === real ? result : respond(real, step.before, input)
      for (const beat of beats.splice(0, beats[1]?.flight?.to === "client" ? 2 : 1)) {
        this.#beat(beat, moment, stepRows)
        const flaw = beat.sentences.find(({ kind }) => kind === "flaw")
        if (flaw && raft === real) this.#fault("finds a flaw in real Raft")
        if (flaw) this.#flaw(flaw.text, moment, step, right)
        isFlawTold ||= flaw !== undefined
      }
      if (!isFlawTold && !isSame(visible(result), visible(right))) this.#fault("does not say that the flaw shows")
    }
    const whole = { move, was: story.before, now: story.after, input: story.after.held, effects: [], steps }
    if (beats.length !== 1) this.#fault("has other beats than steps")
    for (const beat of beats) this.#beat(beat, whole, [...stepRows, ...moveRows])
    return whole
  }

  #beat({ flight, sentences, after }: Beat, moment: Moment, rows: readonly Row[]): void {
    if (!isSame(after.nodes, moment.now.nodes)) this.#fault("shows other states")
    if (flight) this.#check(flightRows, flight.words, moment)
    const message = messageOf(moment)
    if (flight && message && flight.to !== "client") {
      const ends = [
        [flight.from, message.from],
        [flight.to, message.to],
      ]
      if (flight.term !== message.term || ends.some(([shown, end]) => shown !== end && shown !== "network")) {
        this.#fault("shows another message")
      }
    }
    for (const { text, kind } of sentences) {
      if (kind === "flaw" || text === "The move is taken back, with all that it did, so you need not undo it.") continue
      const [, harm] = /^(.+) That is harm too, but it is not the goal here\.$/.exec(text) ?? []
      this.#check(harm === undefined ? rows : harmRows, harm ?? text, moment)
    }
  }

  /** What follows "In real Raft," must be true of real Raft's step. */
  #flaw(text: string, moment: Moment, { result }: Step, right: Result): void {
    const nodes = moment.was.nodes.map((node) => (node.id === right.state.id ? right.state : node))
    const clause = text.replace("The flaw shows here. In real Raft, ", "")
    this.#check(stepRows, clause, { ...moment, now: { ...moment.was, nodes }, effects: right.effects })
    // Only a read can be answered too early because of an earlier step.
    if (isSame(visible(result), visible(right)) && !hasEffect(result, "readable")) {
      this.#fault(`finds a flaw where real Raft does the same: ${text}`)
    }
  }

  #check(rows: readonly Row[], text: string, moment: Moment): void {
    for (const row of rows) {
      const [pattern, isTrue] = row
      const found = pattern.exec(text.replace(/\.$/, ""))
      if (!found) continue
      this.#unused.delete(row)
      // A group that took no part in the match is undefined.
      const groups = found.slice(1).map((group: string | undefined) => group ?? "")
      if (!isTrue(moment, ...groups)) this.#fault(`is false: ${text}`)
      return
    }
    this.#fault(`has no row: ${text}`)
  }

  #fault(what: string): void {
    const kind = what.replace(/\d+|\b[A-Z]\b/g, "_")
    const report = `${this.#where} → ${what}`
    if (report.length < (this.faults.get(kind)?.length ?? Infinity)) this.faults.set(kind, report)
  }
}

/** What a player can see of a step, or is told about it. */
function visible(result: Result): unknown {
  const { role, currentTerm, votedFor, votesGranted, log, commitIndex, matchIndex, voters, oldVoters } = result.state
  const state = [role, currentTerm, votedFor, votesGranted, log, commitIndex, matchIndex, voters, oldVoters]
  return [state, agrees(replyIn(result)) ?? null, hasEffect(result, "readable")]
}
