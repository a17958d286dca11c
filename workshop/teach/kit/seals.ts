/**
 * Builds a kit's sealed files: the suites, the reference solutions, and the Rafts with planted bugs. They are minified
 * and compressed, so that students can run them and do not read them by accident: see `course/sealed/seal.ts`.
 */
import { join, readText } from "#host/files"
import { sealedPath } from "../../course/sealed/kit-info.ts"
import { seal, type Texts } from "../../course/sealed/seal.ts"
import { stages, fullStage } from "../../course/stages.ts"
import type { Files } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { bundleMinified, mutantTexts, referenceTexts } from "../../raft/loader/sealed-texts.ts"
import { bundleTestFiles, suiteName, testFilesOf } from "../../test-runner/bundle/bundle-suite.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { mixturesOf, loadMutants, raftMutants } from "../../test-runner/bundle/load-mutants.ts"
import { scoredMutants, scoredPath } from "../../test-runner/bundle/scored-mutants.ts"
import { allEntries } from "../../raft/loader/entry-points.ts"
import { isTracked } from "./tracked.ts"

export async function sealSuites(): Promise<Files> {
  const files: Files = new Map()
  for (const stage of stages) {
    const suite = await bundleTestFiles(testFilesOf(stage).filter(isTracked), { sealed: true })
    files.set(sealedPath.suite(stage), seal({ [suiteName]: suite }))
  }

  return files.set(sealedPath.rafts, seal(await raftTexts()))
}

/** Seals each reference solution separately, since any of them can be used on its own. */
export async function sealReferences(): Promise<Files> {
  const files: Files = new Map()
  for (const stage of stages) files.set(sealedPath.reference(stage), seal(await referenceTexts(stage, isTracked)))
  return files
}

async function raftTexts(): Promise<Texts> {
  const texts: Record<string, string> = {}
  for (const entry of allEntries) texts[entry] = await bundleMinified(referenceSource, entry)

  // Of project 11's many bugs, a kit needs only those that the lab lists.
  const forLab = loadMutants(fullStage).bugs.filter(({ unsafe }) => unsafe !== undefined)
  const projects = [...raftMutants(), { stage: fullStage, bugs: forLab, variants: [] }]

  for (const { stage, ...mutants } of projects) Object.assign(texts, await mutantTexts(stage, mutants))

  texts[scoredPath] = readText(join(courseRoot, scoredPath))
  for (const { name, source } of mixturesOf(scoredMutants().variants)) {
    texts[name] = await bundleMinified(source, "raft")
  }
  return texts
}
