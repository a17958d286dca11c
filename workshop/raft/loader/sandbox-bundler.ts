/**
 * Bundles Rafts for a suite in the grader's sandbox. The bundler runs outside, with the instructor's permissions, so
 * the sandbox can only choose a name from a list, and supplies no code, path or edit.
 */
import { fullStage, raftStages } from "../../course/stages.ts"
import { memoize } from "../../lib/memoize.ts"
import { mixturesOf, mutantName, mutantsOfExports } from "../../test-runner/bundle/load-mutants.ts"
import { scoredMutants } from "../../test-runner/bundle/scored-mutants.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { constantsIn } from "../../test-runner/compile/outline.ts"
import type { PlantedChange } from "./changed-rafts.ts"
import { allEntries } from "./entry-points.ts"
import { bundleEntryText, mutantText } from "./loader.ts"

interface NamedRaft {
  readonly name: string
  readonly bundle: () => Promise<string>
}

/**
 * @param name  the name of an entry point, a mutant or a mixture
 * @param privateBugs  the instructor's planted bugs, if this suite uses them
 * @returns `undefined` if no Raft has this name
 */
export async function bundleForSandbox(
  name: string,
  privateBugs: readonly PlantedChange[],
): Promise<string | undefined> {
  const found = [...publicRafts(undefined), ...privateBugs.map(toNamedRaft)].find((raft) => raft.name === name)
  return found && (await withFrozenConstants(await found.bundle()))
}

const publicRafts = memoize((): readonly NamedRaft[] => {
  const unchanged = allEntries.map((name) => ({ name, bundle: () => bundleEntryText(referenceSource, name) }))
  const mixtures = mixturesOf(scoredMutants().variants)
  const mixed = mixtures.map(({ name, source }) => ({ name, bundle: () => bundleEntryText(source, "raft") }))

  const mutants = [...raftStages, fullStage].flatMap((stage) => {
    const { bugs, variants } = mutantsOfExports(stage)
    return [...bugs, ...variants].map((bug) => toNamedRaft({ stage, bug }))
  })

  return [...unchanged, ...mixed, ...mutants]
})

function toNamedRaft({ stage, bug }: PlantedChange): NamedRaft {
  return { name: mutantName(stage, bug), bundle: () => mutantText(stage, bug) }
}

/**
 * Appends code to a bundle that freezes its constants. Raft's functions may return shared constants, and if a student's
 * project 8 changed one, it would report violations that it had caused itself.
 */
const withFrozenConstants = memoize(async (text: string) => {
  const constants = await constantsIn(text)
  return `${text}\nfreeze([${constants.join()}])`
})
