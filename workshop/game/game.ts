/** A game is a level and a list of moves. This file works out everything else from those two. */
import { formatAction, type Scene } from "../raft/scenes/scene.ts"
import { flawIn } from "./flaw.ts"
import { harmIn, type Goal, type Harm } from "./harm.ts"
import { startOf, type Setup } from "./level.ts"
import { formatMove, parseMoves, serversIn, toolOf, type Move, type Tool } from "./moves.ts"
import { newNearMisses } from "./near-misses.ts"
import { offeredMoves } from "./offers.ts"
import { counts, play, playAll, type Played, type Step } from "./play.ts"
import { messagesIn, newPosition, type GameRaft, type Position } from "./position.ts"
import { sentencesIn, tell, type Sentence, type Story } from "./story.ts"
import type { Message } from "../../projects/03-planning/contract.ts"

/** A level's Raft, and the same Raft without the flaw. */
export interface Rafts {
  readonly flawed: GameRaft
  readonly real: GameRaft
}

/** A level, or the guided round, which has no goal. */
export type Playable = Setup & { readonly goal?: Goal }

export interface Game {
  /** The moves that count. */
  readonly stories: readonly Story[]
  readonly position: Position
  /** A move that failed or changed nothing. It is taken back, and so are any after it. */
  readonly refused: Story | null
  /** Set if the game is won, which ends it. */
  readonly harm: Harm | null
}

export function playGame(level: Playable, rafts: Rafts, moves: readonly Move[]): Game {
  const stories: Story[] = []
  let position = startOf(level, rafts.flawed)
  for (const move of moves) {
    const played = playInLevel(level, rafts.flawed, position, move)
    const story = tellInLevel(level, rafts, played)
    if (!counts(played)) return { stories, position, refused: story, harm: null }
    stories.push(story)
    position = played.after
    const harm = level.goal && harmIn(position, level.goal)
    if (harm) return { stories, position, refused: null, harm }
  }
  return { stories, position, refused: null, harm: null }
}

/** An address can hold any move, but a par is only for those that the level has. */
function playInLevel({ tools }: Setup, raft: GameRaft, before: Position, move: Move): Played {
  if (move.kind === "deliver" || tools.includes(toolOf(move))) {
    const played = play(raft, before, move)
    // The reason for a failure says more than "not in this level".
    if (played.failure !== null || isOffered(move, before, tools)) return played
  }
  return { move, before, steps: [], after: before, failure: { kind: "not in this level" } }
}

/** The order in which a move names its voters does not matter. */
function isOffered(move: Move, position: Position, tools: readonly Tool[]): boolean {
  const keyOf = (each: Move): string => {
    const [server, ...others] = serversIn(each)
    return [toolOf(each), server, ...others.toSorted()].join(" ")
  }
  return offeredMoves(position, tools).map(keyOf).includes(keyOf(move))
}

function tellInLevel({ goal }: Playable, { real }: Rafts, played: Played): Story {
  const flaw = remarksOnFlaw(played, real)
  if (!counts(played)) {
    const text = played.failure
      ? "The move is taken back, with all that it did, so you need not undo it."
      : "Nothing changes, so the move does not count."
    return tell(played, flaw, [{ text, kind: "failure" }])
  }
  return tell(played, flaw, newNearMisses(played, goal))
}

/** A flaw may matter in several steps of one move. Only the first gets a remark, since it explains the others. */
export function remarksOnFlaw({ steps }: Played, real: GameRaft): (step: Step) => readonly Sentence[] {
  const differences = steps.map((step) => flawIn(step, real))
  const first = differences.findIndex((each) => each !== null)
  const text = `The flaw shows here. In real Raft, ${differences[first]?.instead ?? ""}.`
  return (step) => (step === steps[first] ? [{ text, kind: "flaw" }] : [])
}

/**
 * The same game in the lab's actions, with a note after each move. Messages that the game loses stay in flight there.
 */
export function sceneOf(level: Playable, rafts: Rafts, moves: readonly Move[]): Scene {
  const all = playAll(rafts.flawed, newPosition(rafts.flawed, level.servers), [...parseMoves(level.start), ...moves])
  const actions: string[] = []
  let inFlight: readonly Message[] = []
  const notes = all.map((played) => {
    for (const { action, result } of played.steps) {
      const text = formatAction(action, { inFlight })
      const write = text.startsWith("p") && "command" in action ? action.command : null
      actions.push(typeof write === "string" ? `${text}:${write}` : text)
      const delivered = action.type === "deliver" ? inFlight.indexOf(action.message) : -1
      inFlight = [...inFlight.filter((_, i) => i !== delivered), ...messagesIn(result)]
    }
    const sentences = sentencesIn(tellInLevel(level, rafts, played)).map(({ text }) => text)
    return { at: actions.length, text: `That was “${formatMove(played.move)}”. ${sentences.join(" ")}` }
  })
  const first = {
    at: 0,
    text: "This is your game, one message at a time. What the game calls “saved” is “committed” here.",
  }
  return {
    title: `Break Raft: ${level.title}`,
    servers: level.servers,
    raft: level.raft,
    actions,
    notes: [first, ...notes],
  }
}
