/** All levels, in the order of play. */
import type { Level, LevelGroup } from "../level.ts"
import { majorities } from "./1-majorities.ts"
import { votes } from "./2-votes.ts"
import { oldLeaders } from "./3-old-leaders.ts"
import { lateMessages } from "./4-late-messages.ts"
import { figureEight } from "./5-figure-8.ts"
import { readsAndMembers } from "./6-reads-and-members.ts"

export const levelGroups: readonly LevelGroup[] = [
  majorities,
  votes,
  oldLeaders,
  lateMessages,
  figureEight,
  readsAndMembers,
]

export const levels: readonly Level[] = levelGroups.flatMap((part) => part.levels)

export const numberOf = (level: Level): number => levels.indexOf(level) + 1

/**
 * Names in people's links and commands. `forgotten-vote` only added a restart to `vote-often`, and with it there were
 * 16 levels.
 */
const formerNames = new Map([
  ["forgotten-vote", "vote-often"],
  ["16", "two-majorities"],
])

/** @param name  a level's id or number */
export const findLevel = (name: string): Level | undefined =>
  levels.find((level) => level.id === (formerNames.get(name) ?? name) || String(numberOf(level)) === name)
