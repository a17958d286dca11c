import { createRequire } from "node:module"
import { evaluate } from "../../raft/loader/evaluate.ts"
import { bundleText } from "../../test-runner/bundle/bundle.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"

/**
 * Loads the exports of files that need finished projects, bundled with the reference solutions.
 * @param paths  relative to the root
 */
export async function loadWithReference<Exports>(paths: readonly string[], source = referenceSource): Promise<Exports> {
  const text = paths.map((path) => `export * from "./${path}"`).join("\n")
  const { outputFiles } = await bundleText(source, text, { format: "cjs" })

  return evaluate(outputFiles[0]?.text ?? "", createRequire(import.meta.url)) as Exports
}
