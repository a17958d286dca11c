/**
 * Chooses the files that the editor's worker has in its memory. They are laid out like a small kit, so the code that
 * reads a kit's sealed files reads these too.
 */
import { readText } from "#host/files"
import { sealedPath, type Kit } from "../../course/sealed/kit-info.ts"
import type { Texts } from "../../course/sealed/seal.ts"
import { solutionFile } from "../../course/sealed/solutions.ts"
import { readSkeletons, recordPath } from "../../course/skeletons.ts"
import { folder, kitFile, planningStage, raftStages, testingStage, simulationStage } from "../../course/stages.ts"
import { levels } from "../../game/levels/index.ts"
import { filesIn, hashFiles, readTexts, workshopVersion } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { bundleMinified, minifyFile, mutantTexts, referenceTexts } from "../../raft/loader/sealed-texts.ts"
import { suiteSources } from "../../test-runner/bundle/bundle-suite.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { mutantsOfExports } from "../../test-runner/bundle/load-mutants.ts"
import { editorStages, examplePath, isInEditor, planningIndex, stageOfFile } from "../../course/editor-projects.ts"
import { entriesFolder } from "../../raft/loader/entry-points.ts"

/** Removes the exports of project 3's optional parts, which need sockets, from its `index.ts`. */
const withoutOptionalParts = (index: string): string =>
  index.replaceAll(/^export \{[^}]*\} from "\.\/optional\/.*\n/gm, "")

/** The source files of the editor's projects, as students get them. They never come from `projects/` itself. */
export function editorSkeletons(): Texts {
  const all = readSkeletons()
  const isShared = (path: string): boolean =>
    ["projects/not-implemented.ts", "projects/01-kv-server/contract.ts"].includes(path)

  const skeletons = Object.fromEntries(Object.entries(all).filter(([path]) => isInEditor(path) || isShared(path)))
  return { ...skeletons, [planningIndex]: withoutOptionalParts(all[planningIndex] ?? "") }
}

/** The lessons, their hints, and the other pages with rules. */
export function editorPages(): Texts {
  return Object.fromEntries(
    Object.entries(readSkeletons()).filter(([path]) => stageOfFile(path) && path.endsWith(".md")),
  )
}

export function editorExamples(): Texts {
  return Object.fromEntries(readTexts(filesIn("docs/examples").filter((path) => examplePath.test(path))))
}

/** @returns the texts, by their paths relative to the root */
export async function courseFiles(): Promise<Texts> {
  const skeletons = { ...editorSkeletons(), ...editorPages() }
  const recordLines = Object.entries(skeletons).map(([path, text]) => `${path} ${encodeURIComponent(text)}\n`)

  return {
    [kitFile]: JSON.stringify(kitInfo()),
    [recordPath]: recordLines.join(""),
    "projects/not-implemented.ts": readText(`${courseRoot}/projects/not-implemented.ts`),
    "projects/tsconfig.json": "",
    ...editorExamples(),
    ...Object.fromEntries(readTexts(filesIn("docs/assets/scenes"))),
    ...Object.fromEntries(readTexts(filesIn(entriesFolder))),
    ...suiteVersions(),
    ...(await sealedReferences()),
    [sealedPath.rafts]: JSON.stringify(await sealedRafts()),
  }
}

function kitInfo(): Kit {
  const sealed = [...editorStages, testingStage, simulationStage].map(({ n }) => n)
  const version = workshopVersion()
  return { about: "the editor in the browser", version, from: null, edition: "", suites: true, sealed, released: [] }
}

/**
 * A suite is a script of its own here. In its place, the worker gets a hash of it, so that a saved result stops
 * counting when the suite changes.
 */
function suiteVersions(): Texts {
  const versions = editorStages.map(
    (stage) => [sealedPath.suite(stage), hashFiles(readTexts(suiteSources(stage)))] as const,
  )
  return Object.fromEntries(versions)
}

async function sealedReferences(): Promise<Texts> {
  const files: Record<string, string> = {}

  for (const stage of editorStages) {
    const all = Object.entries(await referenceTexts(stage))
    const texts = Object.fromEntries(all.filter(([file]) => isInEditor(`${folder("projects", stage)}/${file}`)))
    if (stage === planningStage) {
      texts["index.ts"] = await minifyFile(withoutOptionalParts(solutionFile(stage, "index.ts") ?? ""))
    }

    files[sealedPath.reference(stage)] = JSON.stringify(texts)
  }

  return files
}

/** The reference Raft, the tools that examine a Raft, and the flawed Rafts of the game's levels. */
async function sealedRafts(): Promise<Texts> {
  const texts: Record<string, string> = {}
  for (const entry of ["raft", "forgetful", "testing", "fuzzer", "simulation", "hunt", "rules", "shapes"] as const) {
    texts[entry] = await bundleMinified(referenceSource, entry)
  }

  const isInGame = ({ id }: { readonly id: string }): boolean => levels.some(({ raft }) => raft === id)
  for (const stage of raftStages) {
    const { bugs, variants } = mutantsOfExports(stage)
    Object.assign(texts, await mutantTexts(stage, { bugs: bugs.filter(isInGame), variants: variants.filter(isInGame) }))
  }

  return texts
}
