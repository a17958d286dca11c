/** Loads the Raft implementations that the exam runs to generate its questions and to grade answers. */
import type { GameRaft } from "../game/game-state.ts"
import { raftText } from "../raft/loader/changed-rafts.ts"
import { evaluateRaft } from "../raft/scenes/load-raft.ts"
import { flaws, type Flaw } from "./bank/flaws.ts"

export interface ExamRafts {
  /** The correct Raft, which is the reference solution. */
  readonly real: GameRaft
  /** Returns the reference solution with this flaw's planted bug. */
  readonly withFlaw: (flaw: Flaw) => GameRaft
}

export async function loadExamRafts(): Promise<ExamRafts> {
  const load = async (name: string): Promise<GameRaft> => withRetryAfterEveryRefusal(evaluateRaft(await raftText(name)))

  const real = await load("reference")
  const entries = await Promise.all(flaws.map(async (flaw) => [flaw, await load(flaw.raft)] as const))
  const flawed = new Map(entries)

  const withFlaw = (flaw: Flaw): GameRaft => {
    const raft = flawed.get(flaw)
    if (!raft) throw new RangeError(`${flaw.id} is not one of the exam's flaws`)
    return raft
  }

  return { real, withFlaw }
}

/**
 * Wraps a Raft so that its leader backs up after every refused AppendEntries of the current term, as Figure 2 and the
 * printed sheet of moves say. The reference leader ignores a refusal of entries that the follower has already
 * confirmed, since in a correct Raft such a reply is only late. With a flaw, the follower may really lack them. So the
 * wrapper resets the follower's `matchIndex` before the leader sees the refusal.
 */
const withRetryAfterEveryRefusal = (raft: GameRaft): GameRaft => ({
  ...raft,
  step: (node, event) => {
    const isRefusal = event.type === "AppendEntriesResponse" && !event.success && event.term === node.currentTerm
    if (!isRefusal || (node.matchIndex[event.from] ?? 0) === 0) return raft.step(node, event)
    return raft.step({ ...node, matchIndex: { ...node.matchIndex, [event.from]: 0 } }, event)
  },
})
