/** Explains positions that a player may take for a win. */
import { formatList } from "../lib/text/list.ts"
import { entryAt } from "../raft/scenes/replay.ts"
import { anyHarmIn, harmIn, has, leadersIn, type Goal } from "./harm.ts"
import type { Played } from "./play.ts"
import type { Sentence } from "./story.ts"
import { writesIn, type Position } from "./position.ts"
import { majorityOf } from "./reasons.ts"

/** Those that a move brings about. The player has read the others already. */
export function newNearMisses({ before, after }: Played, goal: Goal | undefined): readonly Sentence[] {
  if (goal === undefined) return []
  const old = nearMissesIn(before, goal)
  return nearMissesIn(after, goal)
    .filter((text) => !old.includes(text))
    .map((text) => ({ text, kind: "near miss" }))
}

function nearMissesIn(position: Position, goal: Goal): readonly string[] {
  if (harmIn(position, goal)) return []
  const other = anyHarmIn(position)
  if (other) return [`${other.sentence} That is harm too, but it is not the goal here.`]
  const sentences = [
    twoCrowns(position),
    goal === "lost write" ? (tooFewCopies(position) ?? unsavedWriteLeftBehind(position)) : null,
    goal === "disagreement" ? differentEntries(position) : null,
  ]
  return sentences.filter((each) => each !== null)
}

const newestFirst = (position: Position) => leadersIn(position).toSorted((a, b) => b.currentTerm - a.currentTerm)

function twoCrowns(position: Position): string | null {
  const [newest, older] = newestFirst(position)
  if (!newest || !older) return null
  // Not "has not heard of": a flawed server may have heard of the newer term, and gone back.
  return `${newest.id} leads term ${newest.currentTerm}, and ${older.id} still thinks that it leads term ${older.currentTerm}. That is normal, and no harm by itself: the terms differ.`
}

function tooFewCopies({ nodes, saved }: Position): string | null {
  for (const write of saved) {
    const holders = nodes.filter((node) => has(node, write))
    const [first] = holders
    if (!write.byLeader || !first || holders.length >= majorityOf(first)) continue
    const who = `${formatList(holders.map(({ id }) => id))} ${holders.length === 1 ? "has" : "have"}`
    return `${write.entry.command} was called saved, and only ${who} it. It is lost once a server is elected without it.`
  }
  return null
}

function unsavedWriteLeftBehind(position: Position): string | null {
  const [leader] = newestFirst(position)
  if (!leader) return null
  const older = position.nodes.flatMap(({ log }) => log.entries).filter(({ term }) => term < leader.currentTerm)
  const known = writesIn([...leader.log.entries, ...position.saved.map(({ entry }) => entry)])
  const write = writesIn(older).find((each) => !known.includes(each))
  return write === undefined
    ? null
    : `${leader.id} leads without ${write}. That is no loss: nobody said that ${write} was saved.`
}

function differentEntries({ nodes, saved }: Position): string | null {
  for (const one of nodes) {
    for (const [i, { command }] of one.log.entries.entries()) {
      if (
        typeof command !== "string" ||
        saved.some(({ index, entry }) => index === i + 1 && entry.command === command)
      ) {
        continue
      }
      for (const other of nodes) {
        const theirs = entryAt(other.log, i + 1)?.command
        if (typeof theirs === "string" && theirs !== command) {
          return `${one.id} has ${command} as entry ${i + 1}, and ${other.id} has ${theirs}. That is no harm yet: no server treats ${command} as saved there.`
        }
      }
    }
  }
  return null
}
