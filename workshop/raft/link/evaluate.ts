import { SourceMap, type SourceMapPayload } from "node:module"
import { Script } from "node:vm"
import { deepFreeze } from "../../suite/freeze.ts"

/** The source maps of the evaluated modules, in base 64. Stack traces call the module at position N `linked-N.cjs`. */
const maps: string[] = []

/**
 * Evaluates a CommonJS module from `link.ts`, which may call `freeze`.
 * @returns its exports
 */
export function evaluate(text: string, require: NodeJS.Require): unknown {
  const module = { exports: {} }
  // The sources are ES modules, which are strict. Otherwise, assigning to a frozen state would do nothing, without an
  // error.
  const code = `(function (module, exports, require, freeze) {"use strict";${text}\n})`
  const [, map] = text.split("\n//# sourceMappingURL=data:application/json;base64,")
  const filename = map === undefined ? "linked.cjs" : `linked-${maps.push(map) - 1}.cjs`
  const run = new Script(code, { filename }).runInThisContext() as (...args: readonly unknown[]) => void
  run(module, module.exports, require, deepFreeze)
  return module.exports
}

/** The topmost stack frame in a student's project, in any language, such as `projects/04-the-log/index.ts:12`. */
export function placeOf({ stack = "" }: Error): string | undefined {
  for (const [, file = "", row = "", column = ""] of stack.matchAll(/^ +at (.+):(\d+):(\d+)\)?$/gm)) {
    const map = maps[Number(/linked-(\d+)\.cjs$/.exec(file)?.[1])]
    const place = map === undefined ? `${file}:${row}` : originalPlace(map, Number(row), Number(column))
    const own = /\bprojects\/[\w-]+\/(?!given\/)(?!.*\bprojects\/).+$/.exec(place.replaceAll("\\", "/"))?.[0]
    if (own !== undefined && (map !== undefined || !/\.[cm]?js:/.test(own))) return own
  }
  return undefined
}

function originalPlace(map: string, row: number, column: number): string {
  const payload = JSON.parse(Buffer.from(map, "base64").toString()) as SourceMapPayload
  const entry = new SourceMap(payload).findEntry(row - 1, column - 1)
  return "originalSource" in entry ? `${entry.originalSource}:${entry.originalLine + 1}` : ""
}
