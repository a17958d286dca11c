/**
 * A "near miss" is a game state that a player may mistake for a win, such as two leaders in different terms. This file
 * finds near misses, and explains why they are not wins.
 */
import { formatList } from "../lib/text/list.ts"
import { entryAt, majorityOf } from "../raft/scenes/replay.ts"
import { anyHarmIn, harmIn, hasWrite, leadersIn, type Goal } from "./harm.ts"
import type { PlayedMove } from "./play.ts"
import type { Sentence } from "./narration.ts"
import { writesIn, type GameState } from "./game-state.ts"

/**
 * Returns sentences about the near misses that a move has caused. Those that existed before the move have been
 * explained already.
 */
export function newNearMisses({ before, after }: PlayedMove, goal: Goal | undefined): readonly Sentence[] {
  if (goal === undefined) return []

  const old = nearMissesIn(before, goal)
  return nearMissesIn(after, goal)
    .filter((text) => !old.includes(text))
    .map((text) => ({ text, kind: "near miss" }))
}

function nearMissesIn(gameState: GameState, goal: Goal): readonly string[] {
  if (harmIn(gameState, goal)) return []

  const other = anyHarmIn(gameState)
  if (other) return [`${other.sentence} That is harm too, but it is not the goal here.`]

  const sentences = [describeTwoLeaders(gameState)]
  if (goal === "lost write") sentences.push(describeTooFewCopies(gameState) ?? describeAbandonedWrite(gameState))
  if (goal === "disagreement") sentences.push(describeDifferentEntries(gameState))
  return sentences.filter((sentence) => sentence !== null)
}

const leadersNewestFirst = (gameState: GameState) =>
  leadersIn(gameState).toSorted((a, b) => b.currentTerm - a.currentTerm)

function describeTwoLeaders(gameState: GameState): string | null {
  const [newest, older] = leadersNewestFirst(gameState)
  if (!newest || !older) return null

  // The sentence does not claim that the older leader has not heard of the newer term. A flawed server may have heard
  // of it, and gone back.
  return `${newest.id} leads term ${newest.currentTerm}, and ${older.id} still thinks that it leads term ${older.currentTerm}. That is normal, and no harm by itself: the terms differ.`
}

function describeTooFewCopies({ nodes, saved }: GameState): string | null {
  for (const write of saved) {
    const holders = nodes.filter((node) => hasWrite(node, write))
    const [first] = holders
    if (!write.byLeader || !first || holders.length >= majorityOf(first)) continue

    const names = formatList(holders.map(({ id }) => id))
    const verb = holders.length === 1 ? "has" : "have"
    return `${write.entry.command} was called saved, and only ${names} ${verb} it. It is lost once a server is elected without it.`
  }
  return null
}

function describeAbandonedWrite(gameState: GameState): string | null {
  const [leader] = leadersNewestFirst(gameState)
  if (!leader) return null

  const older = gameState.nodes.flatMap(({ log }) => log.entries).filter(({ term }) => term < leader.currentTerm)
  const leaderWrites = writesIn(leader.log.entries)
  const savedWrites = gameState.saved.map(({ entry }) => entry.command)
  const abandoned = writesIn(older).find((write) => !leaderWrites.includes(write) && !savedWrites.includes(write))
  if (abandoned === undefined) return null

  return `${leader.id} leads without ${abandoned}. That is no loss: nobody said that ${abandoned} was saved.`
}

function describeDifferentEntries({ nodes, saved }: GameState): string | null {
  for (const node of nodes) {
    for (const [i, { command }] of node.log.entries.entries()) {
      const index = i + 1
      const isSaved = saved.some((write) => write.index === index && write.entry.command === command)
      if (typeof command !== "string" || isSaved) continue

      for (const other of nodes) {
        const otherCommand = entryAt(other.log, index)?.command
        if (typeof otherCommand !== "string" || otherCommand === command) continue

        return `${node.id} has ${command} as entry ${index}, and ${other.id} has ${otherCommand}. That is no harm yet: no server treats ${command} as saved there.`
      }
    }
  }
  return null
}
