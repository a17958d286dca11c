/** Starts the web workers in which a suite runs, and bundles projects for them. */
import { compile } from "../../compile/compile.ts"
import type { BundleProject, RunnerOptions, SuiteHost } from "../suite-host.ts"
import { join, writeFile } from "../../../lib/host/browser/files.ts"
import { SuiteWorker } from "./suite-worker.ts"

export const availableParallelism = (): number => navigator.hardwareConcurrency

export const canMeasureTime = (): Promise<boolean> => Promise.resolve(false)

let suitesScript = ""

/** The editor's worker calls this before it runs any test. */
export function provideSuites(url: string): void {
  suitesScript = url
}

export function createSuiteHost(_folder: string, _options: RunnerOptions): SuiteHost {
  return { start: ({ n }) => Promise.resolve(new SuiteWorker(suitesScript, n)), bundle }
}

/** Unlike Node's version, this has no server to bundle, and does not imitate the grader's sandbox. */
const bundle: BundleProject = async (stage, source, folder, { entry = `#${stage.name}`, probed }) => {
  const options = { entryPoints: { index: entry }, outdir: folder, sourcemap: "inline", probed } as const
  const { outputFiles, fallbacks } = await compile(source, options)

  const module = join(folder, "index.mjs")
  writeFile(module, outputFiles[0]?.text ?? "")
  return { module, server: [], fallbacks }
}
