/**
 * Loads the mutants for mutation testing: the planted bugs and correct variants of the reference solutions. A kit has
 * no `bugs.diff` or `variants.diff`. Instead, one of its sealed files (see `course/sealed/seal.ts`) has a bundled Raft
 * for each mutant, and each project's list of mutants under the project's name.
 */
import { dirname, exists, join, readBytes, readText } from "#host/files"
import { filesIn } from "../../lib/files.ts"
import { kit, sealedPath } from "../../course/sealed/kit-info.ts"
import { unseal, type Texts } from "../../course/sealed/seal.ts"
import { folder, raftStages, type Stage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { courseRoot } from "../../lib/roots.ts"
import { parseMutants, type Bug, type ReplaceWholeFile, type Variant } from "../suite/mutants.ts"
import { editsIn, referenceSource, type Edits, type CodeSource } from "../compile/code-source.ts"
import { isExerciseFile } from "../../course/exercises.ts"

/** The name of the bundled Raft with this mutant. */
export function mutantName(stage: Stage, { id }: Bug | Variant): string {
  return `${stage.n}/${id}`
}

let unsealed: Texts | undefined

/** Returns the bundle that a kit stores under `name`, or `undefined` if the kit has no such bundle. */
export function sealedBundle(name: string): string | undefined {
  if (!unsealed) {
    const file = join(courseRoot, sealedPath.rafts)
    unsealed = exists(file) ? unseal(readBytes(file)) : {}
  }
  return unsealed[name]
}

export interface Mutants {
  readonly bugs: readonly Bug[]
  readonly variants: readonly Variant[]
}

export function loadMutants(stage: Stage): Mutants {
  if (kit) {
    if (sealedBundle("raft") === undefined) {
      throw new UsageError("this kit has no planted bugs: your instructor has them as part of the suites")
    }
    return JSON.parse(sealedBundle(stage.name) ?? '{ "bugs": [], "variants": [] }') as Mutants
  }

  const bugs = readDiffs(stage, "bugs")
  const variants = readDiffs(stage, "variants")

  const ids = [...bugs, ...variants].map(({ id }) => id)
  const duplicate = ids.find((id, i) => ids.indexOf(id) !== i)
  if (duplicate !== undefined) throw new UsageError(`project ${stage.n} has two mutants named ${duplicate}`)

  return { bugs, variants }
}

function readDiffs(stage: Stage, kind: keyof Mutants): readonly Bug[] {
  const textOf = (...path: readonly string[]): string => readText(join(courseRoot, ...path))
  const diffs = filesIn(folder("tests", stage)).filter((path) => path.endsWith(".diff") && path.includes(`/${kind}`))

  return diffs.flatMap((path) => {
    const replaceWholeFile: ReplaceWholeFile = (file, beside) => ({
      find: textOf(folder("solutions", stage), file),
      replace: textOf(dirname(path), beside),
    })
    return parseMutants(textOf(path), path, replaceWholeFile)
  })
}

/** Planted bugs that an instructor has added, in the folder `bugs/` of their course folder. */
export function privateBugs(privateFolder = process.env.WORKSHOP_PRIVATE ?? ""): readonly { stage: Stage; bug: Bug }[] {
  return raftStages.flatMap((stage) => {
    const file = join(privateFolder, "bugs", `${stage.name}.diff`)
    if (privateFolder === "" || !exists(file)) return []
    return parseMutants(readText(file), file).map((bug) => ({ stage, bug }))
  })
}

/** The reference solutions, with a mutant's edits. */
export function codeSourceOf(stage: Stage, mutant: Pick<Variant, "edits">): CodeSource {
  const folderOf = (file: string): string => folder(file.startsWith("given/") ? "projects" : "solutions", stage)
  return { ...referenceSource, edits: editsIn(folderOf, mutant.edits) }
}

/** Whether a mutant changes only an exercise, and so leaves Raft as it is. */
export const isInExercise = (stage: Stage, { edits }: Pick<Variant, "edits">): boolean =>
  edits.every(({ file = "index.ts" }) => isExerciseFile(stage, file))

/** The mutants that change what a project exports. */
export function mutantsOfExports(stage: Stage): Mutants {
  const { bugs, variants } = loadMutants(stage)
  if (kit) return { bugs, variants } // a kit has no mutants of exercises

  return {
    bugs: bugs.filter((bug) => !isInExercise(stage, bug)),
    variants: variants.filter((variant) => !isInExercise(stage, variant)),
  }
}

/**
 * The mutants of projects 4 to 7 on which students' own tests and tools are tried. Shortcuts are left out, because a
 * student's tests may take the spec at its word, and call a function with arguments that no cluster produces.
 */
export function raftMutants(): readonly (Mutants & { readonly stage: Stage })[] {
  return raftStages.map((stage) => {
    const { bugs, variants } = mutantsOfExports(stage)
    return { stage, bugs, variants: variants.filter(({ isShortcut }) => !isShortcut) }
  })
}

export interface MutantOfStage {
  readonly stage: Stage
  readonly mutant: Bug | Variant
}

/**
 * A correct Raft implementation with one variant per project. It differs from the reference only where the spec leaves
 * a choice.
 */
export interface Mixture {
  readonly name: string
  readonly choices: readonly string[]
  readonly source: CodeSource
}

/**
 * Returns enough mixtures to cover these variants. In projects 5 and 7, the variants written by someone else come last,
 * so they are combined with each other.
 */
export function mixturesOf(variants: readonly MutantOfStage[]): readonly Mixture[] {
  const byProject = raftStages.map(({ n }) => variants.filter(({ stage }) => stage.n === n).toReversed())
  const length = Math.max(...byProject.map((ofProject) => ofProject.length))

  return Array.from({ length }, (_, i) => {
    const choices: string[] = []
    let edits: Edits = {}

    for (const { stage, mutant } of byProject.flatMap((ofProject) => ofProject[i] ?? [])) {
      choices.push(mutantName(stage, mutant))
      edits = { ...edits, ...codeSourceOf(stage, mutant).edits }
    }

    return { name: `mixture/${i}`, choices, source: { ...referenceSource, edits } }
  })
}
