/** Minifies the reference solutions and the Rafts that are sealed in a kit, or in the editor for the browser. */
import { transform } from "#host/compilers"
import { join, relative, sep } from "#host/files"
import type { Texts } from "../../course/sealed/seal.ts"
import { solutionFile } from "../../course/sealed/solutions.ts"
import { folder, referenceFolders, type Stage } from "../../course/stages.ts"
import { typeScriptFilesIn } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { minified } from "../../test-runner/bundle/bundle.ts"
import type { CodeSource } from "../../test-runner/compile/code-source.ts"
import { bundleDefaults } from "../../test-runner/compile/compile.ts"
import { codeSourceOf, mutantName, type Mutants } from "../../test-runner/bundle/load-mutants.ts"
import { bundleEntryText, entryFor } from "./loader.ts"
import type { EntryName } from "./entry-points.ts"

/** Minifies each file separately, since any of its exports can be the fallback for a student's unwritten one. */
export async function referenceTexts(stage: Stage, isWanted: (path: string) => boolean = () => true): Promise<Texts> {
  const texts: Record<string, string> = {}
  for (const path of referenceFolders(stage)
    .flatMap((name) => typeScriptFilesIn(name))
    .filter(isWanted)) {
    const file = relative(join(courseRoot, folder("solutions", stage)), join(courseRoot, path)).replaceAll(sep, "/")
    texts[file] = await minifyFile(solutionFile(stage, file) ?? "")
  }
  return texts
}

export const minifyFile = (text: string): Promise<string> =>
  transform(text, { ...minified, loader: "ts", format: "esm", target: bundleDefaults.target })

export async function bundleMinified(source: CodeSource, entry: EntryName): Promise<string> {
  const text = await bundleEntryText(source, entry) // usually cached, since the suites use the same Rafts
  return await transform(text, { ...minified, format: "cjs", target: bundleDefaults.target })
}

/**
 * Returns a Raft for each of a project's mutants, and their list, as `test-runner/bundle/load-mutants.ts` reads them.
 */
export async function mutantTexts(stage: Stage, { bugs, variants }: Mutants): Promise<Texts> {
  const texts: Record<string, string> = {}
  for (const mutant of [...bugs, ...variants]) {
    texts[mutantName(stage, mutant)] = await bundleMinified(codeSourceOf(stage, mutant), entryFor(stage))
  }

  // The edits are already applied in the bundled Rafts.
  texts[stage.name] = JSON.stringify({ bugs, variants }, (key, value: unknown) => (key === "edits" ? [] : value))
  return texts
}
