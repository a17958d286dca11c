/**
 * The mutants on which project 8 scores a student's own tests. They are listed by name, so that a new planted bug or
 * variant changes nobody's score. Their order counts too, because slow tests are tried only on the first ones.
 */
import * as z from "zod"
import { join, readText } from "#host/files"
import { courseRoot } from "../../lib/roots.ts"
import { mutantName, raftMutants, sealedBundle, type MutantOfStage } from "./load-mutants.ts"

/** The file with the lists. A kit has its text among the sealed Rafts, under this name. */
export const scoredPath = "tests/08-testing/verification/scored.json"

export interface ScoredMutants {
  /** The correct Rafts, on which the student's tests must pass. */
  readonly variants: readonly MutantOfStage[]
  /** The bugs that `projects/08-testing/CATALOGUE.md` describes. The tests must find all of them. */
  readonly catalogue: readonly MutantOfStage[]
  /** The bugs that students are not told about. The more of them the tests find, the more points they earn. */
  readonly otherBugs: readonly MutantOfStage[]
}

const names = z.array(z.string())
const lists = z.strictObject({ variants: names, catalogue: names, otherBugs: names })

/** @throws Error if a listed mutant does not exist */
export function scoredMutants(): ScoredMutants {
  const all = raftMutants()
  const listed = lists.parse(JSON.parse(sealedBundle(scoredPath) ?? readText(join(courseRoot, scoredPath))))

  function find(kind: "bugs" | "variants", name: string): MutantOfStage {
    for (const { stage, ...mutants } of all) {
      const mutant = mutants[kind].find((each) => mutantName(stage, each) === name)
      if (mutant) return { stage, mutant }
    }
    throw new Error(`${scoredPath} lists ${name}, which is not among the ${kind}. Restore it: scores depend on it`)
  }

  return {
    variants: listed.variants.map((name) => find("variants", name)),
    catalogue: listed.catalogue.map((name) => find("bugs", name)),
    otherBugs: listed.otherBugs.map((name) => find("bugs", name)),
  }
}
