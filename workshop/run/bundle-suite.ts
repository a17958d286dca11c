import { readFileSync } from "node:fs"
import { dirname, join, relative } from "node:path"
import type { Plugin } from "esbuild"
import { sourcesIn } from "../lib/files.ts"
import { kit, sealedPath } from "../lib/sealed/kit-info.ts"
import { unseal } from "../lib/sealed/seal.ts"
import { cachedBundle } from "../lib/bundle-cache.js"
import { folder, root, scratch, UsageError, type Stage } from "../lib/stages.ts"
import { toLoadFailure, minified } from "./bundle.ts"
import { reference } from "./code-source.ts"
import { compile, type Compiled } from "./compile/compile.ts"

/** A suite that does not load. The exit code is 1 because the command was used correctly. */
export class BrokenSuite extends UsageError {
  override readonly exitCode = 1
}

export const suiteName = "suite.mjs"

/** The files in a stage's suite, relative to the root. Saved results depend on them. */
export function suiteSources(stage: Stage): readonly string[] {
  return kit ? [sealedPath.suite(stage)] : sourcesIn(folder("tests", stage))
}

/** Bundles `worker.ts` with all of a stage's checks and any additional files, which can import `#suite` and `#tests/`. */
export async function bundleSuite(stage: Stage, more: readonly string[] = [], sealed = false): Promise<string> {
  if (kit) return unseal(readFileSync(join(root, sealedPath.suite(stage))))[suiteName] ?? ""
  const ours = sourcesIn(folder("tests", stage)).filter((path) => path.endsWith(".test.ts"))
  const files = [...ours.map((path) => `../../${path}`), ...more]
  const entry = [
    'import { serve } from "./worker.ts"',
    ...files.map((path) => `import ${JSON.stringify(path)}`),
    "serve()",
  ].join("\n")
  const make = (): Promise<Compiled> => bundleProgram(entry, more, sealed)
  if (more.length === 0 && !sealed) return await cachedBundle(root, join(scratch, "suites", stage.name), entry, make)
  return (await make()).outputFiles[0]?.text ?? ""
}

async function bundleProgram(entry: string, more: readonly string[], sealed: boolean): Promise<Compiled> {
  const built = compile(reference, {
    ...(sealed ? minified : { minifyWhitespace: true }), // every new process parses the suite
    stdin: { contents: entry, resolveDir: join(root, "workshop/run"), loader: "ts" },
    // With an error, Node prints its line. After a very long line, the error itself may be cut off.
    ...(more.length > 0 && { lineLimit: 500 }),
    formatPath: belowRoot,
    plugins: more.length === 0 ? [] : [fromElsewhere(more)],
    inject: [join(root, "workshop/run/cage/process.ts")],
    external: ["esbuild", "@redis/client"], // these packages call `require`, which ES modules do not have
  })
  return await built.catch((error: unknown) => {
    throw new BrokenSuite(toLoadFailure(error).summary)
  })
}

/** Returns code that resolves `path` against the root at run time, since kits are used on other machines. */
const belowRoot = (path: string): string =>
  `(process.env.WORKSHOP_ROOT + ${JSON.stringify(`/${relative(root, path).replaceAll("\\", "/")}`)})`

/** Resolves `#suite`, `#tests/…` and the names of our packages for files outside the repository. */
const fromElsewhere = (files: readonly string[]): Plugin => ({
  name: "from elsewhere",
  setup: (builder) => {
    const folders = files.map(dirname)
    builder.onResolve({ filter: /^[^./]/ }, ({ path, importer, kind }) => {
      if (!folders.some((each) => importer.startsWith(each)) || path.startsWith("node:")) return undefined
      const ours = path.replace(/^#suite$/, "./workshop/suite/index.ts").replace(/^#tests\//, "./tests/")
      return builder.resolve(ours, { kind, resolveDir: root })
    })
  },
})
