/** Loads a student's compiled code in a web worker, and says where it has thrown. `loop-guards.ts` stops its loops. */
import { originalPositionFor, TraceMap } from "@jridgewell/trace-mapping"
import type { Location } from "../../location.ts"
import { memoize } from "../../memoize.ts"
import type { Interruption } from "../node/runtime.ts"
import { createSha256, dirname, join, readText } from "./files.ts"
import { forgetStoppedLoop, withLoopGuards } from "./loop-guards.ts"
import * as values from "./values.ts"

export type { Interruption }
export { stoppedLoop } from "./loop-guards.ts"

/** Only `--inspect` asks for this, and that option needs a terminal. */
export const breakInStudentCode = (_bundleFolder: string, _projectFolder: string): Promise<void> => Promise.resolve()

/** Code has a source map if a student has written any of it. */
const sourceMapComment = /\n\/\/# sourceMappingURL=data:application\/json;base64,(\S+)/

/** The imported modules, by the URLs that a stack trace has for them. */
const imported = new Map<string, { readonly path: string; readonly map: string }>()

export async function importModule(path: string, _copy: string): Promise<unknown> {
  const code = readText(path)
  const url = URL.createObjectURL(new Blob([withLoopGuards(code)], { type: "text/javascript" }))
  imported.set(url, { path, map: sourceMapComment.exec(code)?.[1] ?? "" })

  try {
    return await import(url) // each URL is new, so each import is a new copy
  } finally {
    URL.revokeObjectURL(url)
  }
}

export function runScript(code: string, filename: string): unknown {
  const guarded = sourceMapComment.test(code) ? withLoopGuards(code) : code
  return globalThis.eval(`${guarded}\n//# sourceURL=${filename}`)
}

/**
 * The fuzzer and the simulator are the reference solutions to projects 8 and 9, so they are written for Node, as a
 * student would write them. These are all of their imports. A student's own code cannot import any of them.
 */
const importsOfTools = new Map<string, unknown>([
  ["node:util", values],
  ["node:crypto", { createHash: createSha256 }],
  ["node:assert/strict", {}], // only project 8's own unit tests use this, and no tool runs them
])

/** Lets scripts import a package. A worker calls this for the packages that it has in its own bundle. */
export function providePackage(name: string, exports: unknown): void {
  importsOfTools.set(name, exports)
}

export function requirePackage(name: string): unknown {
  if (!importsOfTools.has(name)) throw new Error(`the editor cannot load ${name}`)
  return importsOfTools.get(name)
}

/** Matches a frame in V8's format, `at name (FILE:12:5)`, or in that of Firefox and Safari, `name@FILE:12:5`. */
const frame = /^(?: +at (?:.* \(|async )?|[^@\n]*@)(\S+):(\d+):(\d+)\)?$/gm

export function stackOf({ stack = "" }: Error): string {
  const frames = [...stack.matchAll(frame)].map(([, url = "", row = "", column = ""]) => {
    const module = imported.get(url)
    const location = module && originalLocation(module.map, Number(row), Number(column))
    const isMapped = module && location
    return isMapped ? `${join(dirname(module.path), location.file)}:${location.line}:1` : `${url}:${row}:${column}`
  })
  return frames.map((position) => `    at ${position}`).join("\n")
}

const parseSourceMap = memoize((map: string) => new TraceMap(atob(map)))

export function originalLocation(map: string, row: number, column: number): Location | undefined {
  const { source, line } = originalPositionFor(parseSourceMap(map), { line: row, column: column - 1 })
  return source === null ? undefined : { file: source, line }
}

/** A browser has no CPU clock. Nothing here times out by this one, since `runInterruptibly` always returns a value. */
export const cpuTime = (): number => performance.now()

export function runInterruptibly<T>(body: () => T, _interruption: Interruption): { readonly value: T } | null {
  forgetStoppedLoop()
  return { value: body() }
}
