/** Our Raft with one change: the list that the lab, the site and the game choose from. */
import { kit } from "../../course/sealed/kit-info.ts"
import type { Stage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { reference } from "../../run/code-source.ts"
import { findBug, fullStage, loadMutants, raftStages } from "../../run/load-mutants.ts"
import type { Variant } from "../../suite/mutants.ts"
import { linkedText, mutantText } from "./link.ts"

export interface ChangedRaft {
  readonly id: string
  /** The change, as a clause. */
  readonly what: string
  /** Whether it has project 11. */
  readonly isFull: boolean
  /** Whether it is a correct Raft in spite of the change. */
  readonly isSafe: boolean
}

interface Linkable {
  readonly raft: ChangedRaft
  readonly link: () => Promise<string>
}

const linkableStages = [...raftStages, fullStage]

/** The correct variants on the list. They look like bugs. */
const safeVariants = ["silent-to-the-past"]

/** The chapters that `as-raft.ts` enables. A bug in another of project 11's files would change nothing in the lab. */
const chapterFiles = ["snapshots.ts", "membership.ts", "reads.ts"]

const voteNotSaved: Linkable = {
  raft: { id: "vote-not-saved", what: "does not save its vote, so a restart forgets it", isFull: false, isSafe: false },
  link: () => linkedText(reference, "forgetful"),
}

/** It is not on the list, which would give it away. */
const ticketA: Linkable = {
  raft: { id: "ticket-a", what: "the one in project 9's first ticket", isFull: false, isSafe: false },
  link: () => linkedText(reference, "ticketA"),
}

const planted = (stage: Stage, mutant: Variant, isSafe: boolean): Linkable => ({
  raft: { id: mutant.id, what: mutant.what, isFull: stage === fullStage, isSafe },
  link: () => mutantText(stage, mutant),
})

function listed(): readonly Linkable[] {
  if (kit?.suites === false) return []
  const mutants = linkableStages.flatMap((stage) => {
    const { bugs, variants } = loadMutants(stage)
    return [
      ...bugs.filter(({ unsafe }) => unsafe !== undefined).map((bug) => planted(stage, bug, false)),
      ...variants.filter(({ id }) => safeVariants.includes(id)).map((variant) => planted(stage, variant, true)),
    ]
  })
  return [voteNotSaved, ...mutants]
}

function find(id: string): Linkable {
  const known = [...listed(), ticketA].find(({ raft }) => raft.id === id)
  if (known) return known
  const { stage, bug } = findBug(id, linkableStages)
  if (stage === fullStage && !bug.edit.some(({ file = "" }) => chapterFiles.includes(file)))
    throw new UsageError(
      `--bug ${id}: of project 11, the lab runs only snapshots, membership changes and reads. To run real servers with this bug, add --cluster --project 11`,
    )
  return planted(stage, bug, false)
}

/** The changes that are known to do harm in the lab, and a few that do none. A kit without suites has none. */
export const changedRafts = (): readonly ChangedRaft[] => listed().map(({ raft }) => raft)

/** Also finds the planted bugs that are not on the list. @throws UsageError if the lab cannot run such a Raft */
export const findChangedRaft = (id: string): ChangedRaft => find(id).raft

/** Returns a linked Raft as a CommonJS module. @param id  `solutions`, `solutions-11`, or a changed Raft's id */
export async function raftText(id: string): Promise<string> {
  if (id === "solutions") return await linkedText(reference, "raft")
  if (id === "solutions-11") return await linkedText(reference, "full")
  return await find(id).link()
}
