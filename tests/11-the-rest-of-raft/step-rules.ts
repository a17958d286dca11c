import { same } from "#suite"
import type { Chapter, FullStep } from "../../projects/11-the-rest-of-raft/contract.ts"
import { endOf, termIn } from "../raft/build.ts"
import { configurationUpTo, type FullStepped } from "./configurations.ts"
import { checkMembership } from "./membership-rules.ts"
import { stepWith } from "./project.ts"

/** Like `stepWith`, but every step is compared with the rules of chapters 3 and 4, if they are included. */
export function checkedStepWith(chapters: readonly Chapter[], lease: number | null = null): FullStep {
  const step = stepWith(chapters, lease)
  const [hasSnapshots, hasMembership] = [chapters.includes("snapshots"), chapters.includes("membership")]
  return (before, event) => {
    const result = step(before, event)
    const stepped = { before, event, after: result.state, effects: result.effects }
    if (hasSnapshots && result.state.log.base.index > before.log.base.index) checkNewSnapshot(stepped)
    if (hasMembership) checkMembership(stepped)
    return result
  }
}

function checkNewSnapshot({ before, event, after, effects }: FullStepped): void {
  const { lastIncludedIndex: index, lastIncludedTerm: term, configuration } = after.snapshot
  const { voters, oldVoters } = configuration
  const what = `${after.id}'s new snapshot`
  if (event.type === "compact") {
    same([index, term], [event.index, termIn(before.log, event.index)], `the last entry in ${what} (rule 10)`)
    const expected = configurationUpTo(before, index).configuration
    same({ voters, oldVoters }, expected, `the configuration in ${what} (rule 10)`)
    same(endOf(after.log), endOf(before.log), "the end of the log after compacting (rule 10)")
  }
  if (event.type !== "InstallSnapshot") return
  same([index, term], [event.lastIncludedIndex, event.lastIncludedTerm], `the last entry in ${what} (rule 13)`)
  same(
    [voters, oldVoters],
    [event.configuration.voters, event.configuration.oldVoters],
    `the lists in ${what} (rule 13)`,
  )
  const restored = effects.flatMap((effect) => (effect.type === "restore" ? [effect.snapshot] : []))
  same(restored, [after.snapshot], "the snapshots in `restore` effects (rule 13)")
  const end = termIn(before.log, index) === term ? endOf(before.log) : index
  same(endOf(after.log), end, "the end of the log after installing a snapshot (rule 14)")
}
