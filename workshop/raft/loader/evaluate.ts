/** Runs a bundled module in this process, and maps its stack traces back to the student's files. */
import { originalLocation, requirePackage, runScript, stackOf } from "#host/runtime"
import { deepFreeze } from "../../test-runner/suite/values/freeze.ts"
import type { Location } from "../../lib/location.ts"

/**
 * The source maps of the evaluated modules, in Base64. In a stack trace, the module whose map has index N is called
 * `bundle-N.cjs`.
 */
const sourceMaps: string[] = []

/**
 * Evaluates a CommonJS module from `loader.ts`, which may call `freeze`.
 * @returns its exports
 */
export function evaluate(text: string, require = requirePackage): unknown {
  const [, map] = text.split("\n//# sourceMappingURL=data:application/json;base64,")
  const filename = map === undefined ? "bundle.cjs" : `bundle-${sourceMaps.length}.cjs`
  if (map !== undefined) sourceMaps.push(map)

  // The sources are ES modules, which are strict. Otherwise, assigning to a frozen state would do nothing, without an
  // error.
  const code = `(function (module, exports, require, freeze) {"use strict";${text}\n})`
  const run = runScript(code, filename) as (...args: readonly unknown[]) => void

  const module = { exports: {} }
  run(module, module.exports, require, deepFreeze)
  return module.exports
}

/** Matches a line of a stack trace, and captures the file, the row and the column. */
const stackFrame = /^ +at (.+):(\d+):(\d+)\)?$/gm

/**
 * Matches a path from its last `projects/` on, unless it leads into a project's `given/` folder, which has the provided
 * code.
 */
const studentPath = /\bprojects\/[\w-]+\/(?!given\/)(?!.*\bprojects\/).+$/

/** The topmost stack frame in a student's project, in any language, such as `projects/04-the-log/index.ts:12`. */
export function studentFrameOf(error: Error): Location | undefined {
  for (const [, file = "", row = "", column = ""] of stackOf(error).matchAll(stackFrame)) {
    const moduleNumber = /bundle-(\d+)\.cjs$/.exec(file)?.[1]
    const map = sourceMaps[Number(moduleNumber)]
    const location =
      map === undefined ? { file, line: Number(row) } : originalLocation(map, Number(row), Number(column))
    if (!location) continue

    const inProject = studentPath.exec(location.file.replaceAll("\\", "/"))?.[0]
    if (inProject === undefined) continue

    const isUnmappedJavaScript = map === undefined && /\.[cm]?js$/.test(inProject)
    if (!isUnmappedJavaScript) return { ...location, file: inProject }
  }
  return undefined
}
