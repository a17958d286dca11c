/**
 * A "changed Raft" is the reference Raft with one planted bug, or with one harmless change. This file finds the one
 * that `--bug` names, and lists those that the lab, the site and the game offer.
 */
import { kit } from "../../course/sealed/kit-info.ts"
import { stages, fullStage, raftStages, type Stage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { mutantsOfExports } from "../../test-runner/bundle/load-mutants.ts"
import type { Bug, Variant } from "../../test-runner/suite/mutants.ts"
import { bundleEntryText, mutantText } from "./loader.ts"
import { parseRaftName } from "./raft-name.ts"
import { fuzzedChapters } from "../requests/chapters.ts"

export interface ChangedRaft {
  readonly id: string
  /** The change, as a clause. */
  readonly description: string
  /** Whether it includes project 11. */
  readonly isFull: boolean
  /** Whether it is a correct Raft in spite of the change. */
  readonly isSafe: boolean
}

export interface RaftChange {
  readonly raft: ChangedRaft
  /**
   * The edit of the reference solution. There is none if the bug is in the disk, which only the reference tools can
   * simulate.
   */
  readonly planted?: PlantedChange
  /** The number of servers with which a search is known to find a safety violation. */
  readonly unsafe: number | undefined
  readonly bundle: () => Promise<string>
}

export interface PlantedChange {
  readonly stage: Stage
  readonly bug: Bug | Variant
}

const loadableStages = [...raftStages, fullStage]

/** The ids of the correct variants that `changedRafts` lists. They were chosen because they look like bugs. */
const safeVariants = ["silent-to-the-past"]

/**
 * The files of the project 11 chapters that the lab runs (see `as-raft.ts`). A bug in any other file of project 11
 * would change nothing in the lab.
 */
const chapterFiles = fuzzedChapters.map(({ name }) => `${name}.ts`)

const voteNotSaved: RaftChange = {
  raft: {
    id: "vote-not-saved",
    description: "does not save its vote, so a restart forgets it",
    isFull: false,
    isSafe: false,
  },
  unsafe: 3,
  bundle: () => bundleEntryText(referenceSource, "forgetful"),
}

/**
 * The Raft that students attack in project 9's first ticket. Only a scene can name it: in a list or a search, it would
 * give away the bug that they have to find.
 */
const ticketA: RaftChange = {
  raft: { id: "ticket-a", description: "the one in project 9's first ticket", isFull: false, isSafe: false },
  unsafe: 3,
  bundle: () => bundleEntryText(referenceSource, "ticketA"),
}

const plant = (stage: Stage, bug: Bug | Variant, isSafe: boolean): RaftChange => ({
  raft: { id: bug.id, description: bug.description, isFull: stage === fullStage, isSafe },
  planted: { stage, bug },
  unsafe: "unsafe" in bug ? bug.unsafe : undefined,
  bundle: () => mutantText(stage, bug),
})

function changesIn(stage: Stage): readonly RaftChange[] {
  const { bugs, variants } = mutantsOfExports(stage)
  const safe = variants.filter(({ id }) => safeVariants.includes(id))
  return [...bugs.map((bug) => plant(stage, bug, false)), ...safe.map((variant) => plant(stage, variant, true))]
}

/**
 * Finds what `--bug` names, such as `vote-twice` or `7/vote-twice`.
 * @param allowedStages  the projects that the command runs
 * @throws UsageError if there is no such bug, or if it is in another project
 */
export function findChange(id: string, allowedStages = raftStages): RaftChange {
  const known = [voteNotSaved.raft.id]

  // The other projects are searched last, and only for a better error message.
  for (const stage of new Set([...allowedStages, ...stages])) {
    const changes = changesIn(stage)
    const bareId = id.replace(`${stage.n}/`, "")
    const found = [voteNotSaved, ...changes].find(({ raft }) => raft.id === bareId)
    if (found && allowedStages.includes(stage)) return found
    if (found) {
      throw new UsageError(
        `--bug ${id}: this bug is in project ${stage.n}, which this command does not run. To see it: npx workshop ${commandFor(found)} --bug ${id}`,
      )
    }

    if (allowedStages.includes(stage)) known.push(...changes.map(({ raft }) => raft.id))
  }

  const similar = known.filter((other) => other.includes(id) || id.includes(other))
  const hint = similar.length > 0 ? `; did you mean ${similar.slice(0, 5).join(", ")}?` : "."
  throw new UsageError(`unknown bug "${id}"${hint} See projects/08-testing/CATALOGUE.md`)
}

/** Like `findChange`, for a command that needs the edit itself. */
export function findBug(id: string, allowedStages = raftStages): PlantedChange {
  const { planted } = findChange(id, allowedStages)
  if (planted) return planted
  throw new UsageError(
    `--bug ${id}: this bug is in a simulated disk, which this command does not have. To see it: npx workshop search --bug ${id}`,
  )
}

function runsInLab({ planted, unsafe }: RaftChange): boolean {
  if (!planted || raftStages.includes(planted.stage)) return true
  if (planted.stage !== fullStage) return false
  return unsafe !== undefined || planted.bug.edits.some(({ file = "" }) => chapterFiles.includes(file))
}

/** A command that can run a change. */
function commandFor(change: RaftChange): string {
  const stage = change.planted?.stage
  if (runsInLab(change)) return "lab"
  if (change.planted?.bug.edits.some(({ file }) => file === "crossing.ts")) return "lab traffic-light"
  return stage?.kind === "store" ? `lab --cluster --project ${stage.n}` : `verify ${stage?.n ?? 0}`
}

function findForLab(id: string): RaftChange {
  const change = id === ticketA.raft.id ? ticketA : findChange(id, loadableStages)
  if (runsInLab(change)) return change
  throw new UsageError(
    `--bug ${id}: of project 11, the lab runs only snapshots, membership changes and reads. To run real servers with this bug, add --cluster --project 11`,
  )
}

/** The changes that are known to violate safety in the lab, and a few harmless ones. A kit without suites has none. */
export function changedRafts(): readonly ChangedRaft[] {
  const all = kit?.suites === false ? [] : [voteNotSaved, ...loadableStages.flatMap(changesIn)]
  return all.filter(({ raft, unsafe }) => raft.isSafe || unsafe !== undefined).map(({ raft }) => raft)
}

/**
 * Finds a changed Raft for the lab by its id. It also finds the planted bugs that `changedRafts` does not list.
 * @throws UsageError if the lab cannot run such a Raft
 */
export const findChangedRaft = (id: string): ChangedRaft => findForLab(id).raft

/**
 * Returns a bundled Raft as a CommonJS module.
 * @param id  `reference`, `reference-11`, or a changed Raft's id
 */
export async function raftText(id: string): Promise<string> {
  const name = parseRaftName(id)
  if (name.kind === "written" && name.subject === "reference") {
    return await bundleEntryText(referenceSource, name.isFull ? "full" : "raft")
  }
  return await findForLab(id).bundle()
}
