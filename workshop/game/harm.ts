/** The four kinds of safety violation that a player can aim for. The game calls them "harm". */
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import { entryAt } from "../raft/scenes/replay.ts"
import { highlightMissingEntry, highlightTwoLeaders } from "../web/board/highlights.ts"
import type { Highlight } from "../web/board/row.ts"
import type { GameState, SavedWrite } from "./game-state.ts"

const goals = ["two leaders", "lost write", "disagreement", "stale read"] as const

export type Goal = (typeof goals)[number]

export interface Harm {
  readonly sentence: string
  /** What to point at on the board. */
  readonly highlights: readonly Highlight[]
}

export function harmIn(gameState: GameState, goal: Goal): Harm | null {
  switch (goal) {
    case "two leaders":
      return twoLeaders(gameState)
    case "lost write":
      return lostWrite(gameState)
    case "disagreement":
      return disagreement(gameState)
    case "stale read":
      return staleRead(gameState)
  }
}

export function anyHarmIn(gameState: GameState): Harm | null {
  for (const goal of goals) {
    const harm = harmIn(gameState, goal)
    if (harm) return harm
  }
  return null
}

export const leadersIn = ({ nodes }: GameState): readonly RaftNode[] => nodes.filter(({ role }) => role === "leader")

export const hasWrite = ({ log }: RaftNode, { index, entry }: Pick<SavedWrite, "index" | "entry">): boolean =>
  entryAt(log, index)?.command === entry.command

/** Finds two leaders in one term, which violates Election Safety (Figure 3). */
function twoLeaders(gameState: GameState): Harm | null {
  const leaders = leadersIn(gameState)
  for (const leader of leaders) {
    const { id, currentTerm } = leader
    const rival = leaders.find((other) => other.id !== id && other.currentTerm === currentTerm)
    if (rival) {
      return {
        sentence: `${id} and ${rival.id} both lead term ${currentTerm}.`,
        highlights: highlightTwoLeaders(leader, rival, currentTerm),
      }
    }
  }
  return null
}

/** Finds a leader that lacks a write committed in an earlier term, which violates Leader Completeness (Figure 3). */
function lostWrite(gameState: GameState): Harm | null {
  for (const leader of leadersIn(gameState)) {
    const promised = gameState.saved.filter(({ byLeader, term }) => byLeader && term < leader.currentTerm)
    const lost = promised.find((write) => !hasWrite(leader, write))
    if (!lost) continue

    const sentence = `${lost.by} said that ${lost.entry.command} was saved. Now ${leader.id} leads a later term without it.`
    const client = { target: "client", label: `${lost.entry.command} is lost once the others copy ${leader.id}'s log` }
    const servers = highlightMissingEntry(gameState.nodes, leader.id, lost, "leads without", "saved")
    return { sentence, highlights: [client, ...servers] }
  }
  return null
}

/** Finds two different writes applied at one index, which violates State Machine Safety (Figure 3). */
function disagreement({ saved }: GameState): Harm | null {
  for (const first of saved) {
    const second = saved.find((write) => write !== first && write.index === first.index)
    if (!second) continue

    const who = second.by === first.by ? "later" : second.by
    const sentence = `${first.by} saved ${first.entry.command} as entry ${first.index}, and ${who} saved ${second.entry.command} as entry ${first.index}.`
    return { sentence, highlights: [highlightConflict(second, first), highlightConflict(first, second)] }
  }
  return null
}

const highlightConflict = ({ by, index, entry }: SavedWrite, other: SavedWrite): Highlight => ({
  target: by,
  index,
  label: `saved ${entry.command}, not ${other.entry.command}`,
})

/** Finds a read that missed a write which was committed before the read began (section 8). */
function staleRead({ nodes, saved, reads }: GameState): Harm | null {
  for (const { server, savedBefore, answer } of reads) {
    if (!answer) continue

    const missed = saved.slice(0, savedBefore).find(({ entry }) => !answer.includes(entry.command))
    if (!missed) continue

    const sentence = `${missed.by} said that ${missed.entry.command} was saved. After that, a client read from ${server}, and did not get it.`
    const client = { target: "client", label: `its read did not get ${missed.entry.command}` }
    const servers = highlightMissingEntry(nodes, server, missed, "answered without", "saved")
    return { sentence, highlights: [client, ...servers] }
  }
  return null
}
