/**
 * Builds a kit's sealed files: the suites, the reference solutions, and the Rafts with planted bugs. They are minified
 * and compressed, so that students can run them but do not read them: see `course/sealed/seal.ts`.
 */
import { referenceSource, type CodeSource } from "../../run/code-source.ts"
import { join } from "node:path"
import { transform } from "esbuild"
import { minified } from "../../run/bundle.ts"
import { bundleDefaults } from "../../run/compile/compile.ts"
import { solutionFile } from "../../course/sealed/solutions.ts"
import { bundleSuite, suiteName } from "../../run/bundle-suite.ts"
import { allEntries, entryFor, bundleEntryText, type EntryName } from "../../raft/loader/loader.ts"
import { mixtures, codeSourceOf, loadMutants, mutantName, raftMutants } from "../../run/load-mutants.ts"
import { sealedPath } from "../../course/sealed/kit-info.ts"
import { seal, type Texts } from "../../course/sealed/seal.ts"
import { typeScriptFilesIn, type Files } from "../../lib/files.ts"
import { folder, stages, fullStage, type Stage } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"

export async function sealSuites(): Promise<Files> {
  const files: Files = new Map()
  for (const stage of stages) {
    const suite = await bundleSuite(stage, [], true)
    files.set(sealedPath.suite(stage), seal({ [suiteName]: suite }))
  }

  return files.set(sealedPath.rafts, seal(await raftTexts()))
}

/** Seals each reference solution separately, since any of them can be used on its own. */
export async function sealReferences(): Promise<Files> {
  const files: Files = new Map()
  for (const stage of stages) files.set(sealedPath.reference(stage), seal(await referenceTexts(stage)))
  return files
}

/** Minifies each file separately, since any of its exports can be the fallback for a student's unwritten one. */
async function referenceTexts(stage: Stage): Promise<Texts> {
  const texts: Record<string, string> = {}
  for (const file of typeScriptFilesIn(".", join(root, folder("solutions", stage)))) {
    const options = { ...minified, loader: "ts", format: "esm", target: bundleDefaults.target } as const
    texts[file] = (await transform(solutionFile(stage, file) ?? "", options)).code
  }
  return texts
}

async function bundleMinified(source: CodeSource, entry: EntryName): Promise<string> {
  const text = await bundleEntryText(source, entry) // usually cached, since the suites use the same Rafts
  const { code } = await transform(text, { ...minified, format: "cjs", target: bundleDefaults.target })
  return code
}

async function raftTexts(): Promise<Texts> {
  const texts: Record<string, string> = {}
  for (const entry of allEntries) texts[entry] = await bundleMinified(referenceSource, entry)

  // Of project 11's many bugs, a kit needs only those that the lab lists.
  const forLab = loadMutants(fullStage).bugs.filter(({ unsafe }) => unsafe !== undefined)
  const projects = [...raftMutants(), { stage: fullStage, bugs: forLab, variants: [] }]

  for (const { stage, bugs, variants } of projects) {
    for (const mutant of [...bugs, ...variants]) {
      texts[mutantName(stage, mutant)] = await bundleMinified(codeSourceOf(stage, mutant), entryFor(stage))
    }
    // The edits are already applied in the bundled Rafts.
    texts[stage.name] = JSON.stringify({ bugs, variants }, (key, value: unknown) => (key === "edits" ? [] : value))
  }

  for (const { name, source } of mixtures()) texts[name] = await bundleMinified(source, "raft")
  return texts
}
