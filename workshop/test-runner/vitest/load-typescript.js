// Lets Node import our TypeScript in Vitest's workers. Vitest's own loader turns each use of an import into a call,
// and tsx renames each closure when it is created. Both are slow in code that takes millions of steps.
import { readFileSync } from "node:fs"
import module from "node:module"
import { URL } from "node:url"
import { isMainThread } from "node:worker_threads"
import { transformSync } from "esbuild"

/** @type {import("node:module").LoadHook} */
export function load(url, context, nextLoad) {
  const file = new URL(url)
  if (!/\.tsx?$/.test(file.pathname)) return nextLoad(url, context)

  const { code } = transformSync(readFileSync(file), {
    loader: file.pathname.endsWith(".tsx") ? "tsx" : "ts",
    jsx: "automatic",
    jsxImportSource: "preact",
    target: "node20",
    sourcefile: url,
    sourcemap: "inline",
    sourcesContent: false,
  })
  return { format: "module", source: code, shortCircuit: true }
}

if ("registerHooks" in module) {
  module.registerHooks({ load })
} else if (isMainThread) {
  // Before version 22.15, Node calls hooks in another thread, in which it imports this file again.
  module.register(import.meta.url)
}
