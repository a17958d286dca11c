/** Bundles a project's suite into one JavaScript file, which is the program that a suite's process runs. */
import { readFileSync } from "node:fs"
import { join } from "#host/files"
import { typeScriptFilesIn } from "../../lib/files.ts"
import { kit, sealedPath } from "../../course/sealed/kit-info.ts"
import { unseal } from "../../course/sealed/seal.ts"
import { cachedBundle } from "../../lib/bundle-cache.js"
import { folder, type Stage } from "../../course/stages.ts"
import { unbundledPackages } from "../../lib/unbundled-packages.js"
import { UsageError } from "../../lib/usage-error.ts"
import { courseRoot, pathFromRoot, stateFolder } from "../../lib/roots.ts"
import { toLoadFailure, minified } from "./bundle.ts"
import { referenceSource } from "../compile/code-source.ts"
import { compile, type CompileResult } from "../compile/compile.ts"
import { entryFolder, instructorsFiles, isWorkshopCode, suitePolicy } from "./suite-imports.ts"

/** A suite that does not load. The exit code is 1 because the command was used correctly. */
export class BrokenSuite extends UsageError {
  override readonly exitCode = 1
}

export const suiteName = "suite.mjs"

/** The files in a project's suite, relative to the root. Saved results depend on them. */
export function suiteSources(stage: Stage): readonly string[] {
  return kit ? [sealedPath.suite(stage)] : typeScriptFilesIn(folder("tests", stage))
}

/** The files in a project's suite that define tests, relative to the root. */
export const testFilesOf = (stage: Stage): readonly string[] =>
  typeScriptFilesIn(folder("tests", stage)).filter((path) => path.endsWith(".test.ts"))

/** Bundles `worker.ts` with a project's tests and any additional files, which can import `#suite` and `#tests/`. */
export async function bundleSuite(stage: Stage, extraFiles: readonly string[] = []): Promise<string> {
  if (kit) return unseal(readFileSync(join(courseRoot, sealedPath.suite(stage))))[suiteName] ?? ""

  const entry = entryFor(testFilesOf(stage), extraFiles)
  const make = (): Promise<CompileResult> => bundleProgram(entry, extraFiles, false)
  if (extraFiles.length === 0) {
    return await cachedBundle(courseRoot, join(stateFolder, "suites", stage.name), entry, make)
  }

  const { outputFiles } = await make()
  return outputFiles[0]?.text ?? ""
}

/**
 * Bundles `worker.ts` with only some of a suite's files, which are relative to the root.
 * @param sealed  whether the bundle is for a kit. It is then minified, so that students cannot easily read it
 */
export async function bundleTestFiles(testFiles: readonly string[], { sealed = false } = {}): Promise<string> {
  const { outputFiles } = await bundleProgram(entryFor(testFiles, []), [], sealed)
  return outputFiles[0]?.text ?? ""
}

function entryFor(testFiles: readonly string[], extraFiles: readonly string[]): string {
  const files = [...testFiles.map((path) => `../../../${path}`), ...extraFiles]
  const imports = files.map((path) => `import ${JSON.stringify(path)}`)
  return ['import { serve } from "../process/node/worker.ts"', ...imports, "serve()"].join("\n")
}

async function bundleProgram(entry: string, extraFiles: readonly string[], sealed: boolean): Promise<CompileResult> {
  const hasPrivateTests = extraFiles.length > 0
  const built = compile(referenceSource, {
    ...(sealed ? minified : { minifyWhitespace: true }), // every new process parses the suite
    stdin: { contents: entry, resolveDir: entryFolder, loader: "ts" },
    // Keep the lines short. Node prints the source line of an error before its message, and after a very long line the
    // message may be truncated.
    ...(hasPrivateTests && { lineLimit: 500 }),
    formatPath: (path) => (hasPrivateTests && !isWorkshopCode(path) ? inPrivateData(path) : belowRoot(path)),
    guardPlugins: [suitePolicy],
    // These packages call `require`, which ES modules do not have.
    plugins: [
      unbundledPackages(["esbuild", "@redis/client"], courseRoot),
      ...(hasPrivateTests ? [instructorsFiles] : []),
    ],
    inject: [join(courseRoot, "workshop/test-runner/sandbox/process.ts")],
  })

  return await built.catch((error: unknown) => {
    throw new BrokenSuite(toLoadFailure(error).summary)
  })
}

/** Returns code for the path of an instructor's file. A sandbox has copies of their data files, below one folder. */
const inPrivateData = (path: string): string => `((process.env.WORKSHOP_PRIVATE_DATA ?? "") + ${JSON.stringify(path)})`

/** Returns code that resolves `path` against the root at run time, since kits are used on other machines. */
function belowRoot(path: string): string {
  const suffix = `/${pathFromRoot(path)}`
  return `(process.env.WORKSHOP_ROOT + ${JSON.stringify(suffix)})`
}
