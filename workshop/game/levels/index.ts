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

export const levels: readonly Level[] = levelGroups.flatMap((group) => group.levels)

export const numberOf = (level: Level): number => levels.indexOf(level) + 1

/** @param name  a level's id or number */
export const findLevel = (name: string): Level | undefined =>
  levels.find((level) => level.id === name || String(numberOf(level)) === name)
