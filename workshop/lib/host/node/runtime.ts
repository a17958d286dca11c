/** Loads a student's compiled code, interrupts it if it runs for too long, and says where it has thrown. */
import { createRequire, SourceMap, type SourceMapPayload } from "node:module"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { types } from "node:util"
import { createContext, Script } from "node:vm"
import type { Location } from "../../location.ts"
import { courseFolder } from "./files.ts"

export { breakInStudentCode } from "./debugger.ts"

/**
 * Imports an ES module.
 * @param copy  a query such as `?2`. The module is evaluated again for each new one
 */
export function importModule(path: string, copy: string): Promise<unknown> {
  return import(/* @vite-ignore */ pathToFileURL(path).href + copy)
}

/** Evaluates a script, and returns the value of its last expression. `filename` is its name in a stack trace. */
export function runScript(code: string, filename: string): unknown {
  return new Script(code, { filename }).runInThisContext()
}

/** Loads a package for a script, so that the package does not have to be bundled. */
export const requirePackage: (name: string) => unknown = createRequire(join(courseFolder, "package.json"))

/** An error's stack trace in V8's format. The frames in imported modules are those of their sources. */
export const stackOf = ({ stack = "" }: Error): string => stack

/**
 * Looks up a position of compiled code, whose row and column are counted from 1.
 * @param map  a source map, in Base64
 */
export function originalLocation(map: string, row: number, column: number): Location | undefined {
  const payload = JSON.parse(Buffer.from(map, "base64").toString()) as SourceMapPayload
  const entry = new SourceMap(payload).findEntry(row - 1, column - 1)
  return "originalSource" in entry ? { file: entry.originalSource, line: entry.originalLine + 1 } : undefined
}

/** The CPU time used by this process, in milliseconds. Other processes do not affect it. */
export function cpuTime(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

/** What interrupts running code: a timeout in milliseconds, or the signal SIGINT. */
export type Interruption = { readonly timeout: number } | { readonly breakOnSigint: true }

let currentBody: () => unknown

/**
 * A script that calls `currentBody`, because Node can interrupt only code that runs in a `Script`. The script has its
 * own global object, which a project cannot change.
 */
const script = new Script("body()")
const context = createContext({
  get body() {
    return currentBody
  },
})

/** @returns null if `body` was interrupted */
export function runInterruptibly<T>(body: () => T, interruption: Interruption): { readonly value: T } | null {
  currentBody = body

  try {
    return { value: script.runInContext(context, { ...interruption, displayErrors: false }) as T }
  } catch (error) {
    if (!isInterruption(error)) throw error
    return null
  }
}

/** Only a browser stops loops by throwing an error. */
export const stoppedLoop = (): Error | undefined => undefined

/**
 * Whether this is Node's error for an interrupted script. `instanceof` does not work here, because the error comes from
 * the script's context, which has its own `Error`.
 */
function isInterruption(error: unknown): boolean {
  return (
    types.isNativeError(error) &&
    "code" in error &&
    /^ERR_SCRIPT_EXECUTION_(TIMEOUT|INTERRUPTED)$/.test(String(error.code))
  )
}
