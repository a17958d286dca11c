/** The Rafts on which questions are made, and answers replayed. */
import type { GameRaft } from "../game/position.ts"
import { raftText } from "../raft/loader/changed-rafts.ts"
import { evaluateRaft } from "../raft/scenes/load-raft.ts"
import { flaws, type Flaw } from "./bank/flaws.ts"

export interface ExamRafts {
  readonly real: GameRaft
  readonly withFlaw: (flaw: Flaw) => GameRaft
}

export async function loadExamRafts(): Promise<ExamRafts> {
  const load = async (name: string): Promise<GameRaft> => withEveryRefusalHeeded(evaluateRaft(await raftText(name)))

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
 * The reference leader ignores a refusal of entries that the follower has confirmed, since in a correct Raft that is a
 * late reply. With a flaw, the follower may really lack them. Figure 2's leader then sends them again, and so does the
 * one on the sheet of moves.
 */
const withEveryRefusalHeeded = (raft: GameRaft): GameRaft => ({
  ...raft,
  step: (node, event) => {
    const isRefusal = event.type === "AppendEntriesResponse" && !event.success && event.term === node.currentTerm
    if (!isRefusal || (node.matchIndex[event.from] ?? 0) === 0) return raft.step(node, event)
    return raft.step({ ...node, matchIndex: { ...node.matchIndex, [event.from]: 0 } }, event)
  },
})
