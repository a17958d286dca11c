/**
 * The JavaScript layer of the sandbox. It takes from a suite's process the known ways to cheat or to damage the
 * machine. It has had holes before, which is why `bubblewrap.ts` does not rely on it.
 */
import fs from "node:fs"
import { createRequire, findSourceMap, syncBuiltinESMExports, type SourceOrigin } from "node:module"
import os from "node:os"
import { dirname, join, resolve } from "node:path"
import process from "node:process"
import { fileURLToPath } from "node:url"
import util from "node:util"
import { runInNewContext } from "node:vm"
import { memoize } from "../../lib/memoize.ts"
import { stateFolder } from "../../lib/roots.ts"
import type { RunSettings } from "../suite/protocol.ts"
import { clocks, resetSharedState } from "../suite/load-project.ts"
import { confinedFs, isWithin, type IsAllowed } from "./disk.ts"
import { freezeShared } from "./freeze-built-ins.ts"
import { stages } from "../../course/stages.ts"

declare global {
  /** For `sandboxed-imports.ts`: the modules that a project gets instead of Node's. */
  var workshopModules: Readonly<Record<string, unknown>> | undefined
}

/**
 * The Node modules that a project may import in a sandbox. The other modules can start programs or interfere with the
 * process that runs the suite.
 */
export const allowedModules: ReadonlySet<string> = new Set([
  "assert",
  "assert/strict",
  "buffer",
  "crypto",
  "dgram",
  "dns",
  "events",
  "net",
  "os",
  "path",
  "perf_hooks",
  "punycode",
  "querystring",
  "readline",
  "readline/promises",
  "stream",
  "stream/promises",
  "string_decoder",
  "timers",
  "timers/promises",
  "url",
  "util",
  "zlib",
  "constants",
  "dns/promises",
  "path/posix",
  "path/win32",
  "stream/consumers",
  "stream/web",
  "util/types",
])

/**
 * Prepares a process for untrusted code. Everything that this code shares with the suite is immutable, and it cannot
 * access anything that ends the process, starts other processes, or sends reports on the suite's behalf. Call this
 * after loading the suite and before loading the project.
 * @param folder  the folder in which the project may read and write
 */
export function lockDown(folder: string): void {
  const projectProcess = restrictedProcess({}, noop)
  define(globalThis, "process", projectProcess)
  const silent = Object.fromEntries(Object.keys(console).map((name) => [name, noop]))
  restrict(projectProcess, silent, (path) => isWithin(folder, path))

  // Hide the constructors of file streams, with which a project could open any path.
  for (const stream of [fs.ReadStream, fs.WriteStream]) Reflect.deleteProperty(stream.prototype, "constructor")
  confineSockets(folder)
  confineSignals()
  readModulesOnce()
  hideSuite()

  const modules = [...allowedModules].map((name): object => require(name))
  for (const module of modules) Object.values(module) // some properties are created when they are first read

  // Node loads some globals when they are first read, and their modules then add others, which are keyed by symbols.
  for (const key of Reflect.ownKeys(globalThis)) Reflect.get(globalThis, key)
  freezeShared(Reflect.ownKeys(globalThis), modules)
}

/**
 * For `test`: makes the same code fail that would fail after `lockDown`, but is not a security boundary. To find a
 * mistake, a student can still print, read the environment, and write a log in the current folder.
 */
export function emulateLockDown({ sourceRoot, stage }: RunSettings): void {
  // The suites of projects 10 and 11 make their servers' folders here. On macOS, the path has a symbolic link, which a
  // server's lock resolves.
  const isStore = stages.find(({ n }) => n === stage)?.kind === "store"
  const serverFolders = isStore ? [os.tmpdir(), "/dev/shm"].filter(fs.existsSync) : []

  // So that `os.tmpdir()` works and "/tmp" does not, as in a sandbox. Windows reads TEMP.
  process.env.TEMP = stateFolder
  process.env.TMPDIR = stateFolder

  const folders = [os.tmpdir(), ...serverFolders, ...serverFolders.map((folder) => fs.realpathSync(folder))]
  const isAllowed: IsAllowed = (path, call) => {
    const writesInCurrentFolder = dirname(path) === process.cwd() && !/read|copy|cp/i.test(call)
    const isTemporary =
      folders.some((folder) => isWithin(folder, path)) && !isWithin(join(sourceRoot, "projects"), path)
    return writesInCurrentFolder || isTemporary
  }
  const write = (text: string | Uint8Array): boolean => process.stdout.write(text)
  restrict(restrictedProcess({ ...process.env }, write), { ...console }, isAllowed)

  // Freeze only the language's own globals and a few of Node's. Node loads its other globals and modules on demand, and
  // loading all of them would be too slow for every run.
  const languageGlobals: readonly string[] = runInNewContext("Object.getOwnPropertyNames(globalThis)")
  const nodeGlobals = [
    "workshopModules",
    "Buffer",
    "structuredClone",
    "setTimeout",
    "setInterval",
    "setImmediate",
    "URL",
  ]
  const modules = [util, os, ...["assert", "events", "net", "path"].map(require)]
  const sparedProperty = "constructor" // otherwise Node prints an error as `{}`
  freezeShared([...languageGlobals, ...nodeGlobals], modules, sparedProperty)
}

const require = createRequire(import.meta.url)

/** Prepares the project's `process`, `console` and `node:fs`, and removes what it must not have. */
function restrict(projectProcess: object, consoleMethods: object, isAllowed: IsAllowed): void {
  Object.assign(os, { setPriority: undefined })
  syncBuiltinESMExports()

  const disk = confinedFs(isAllowed)
  function Console(): object {
    return { ...consoleMethods }
  }
  define(globalThis, "console", { ...consoleMethods, Console })
  define(globalThis, "workshopModules", { fs: disk, "fs/promises": disk.promises, process: projectProcess, console })

  for (const [holder, functions] of clocks) {
    for (const name of Object.keys(functions)) makeReplaceable(holder, name)
  }
  resetSharedState() // clears state left by the suite

  // Node 25 has these globals, and cannot freeze them.
  for (const name of ["localStorage", "sessionStorage"]) Reflect.deleteProperty(globalThis, name)
  hideLastMatch()
  hideSourceTexts()
}

const noop = (): void => undefined

function define(holder: object, name: string, value: unknown): void {
  Object.defineProperty(holder, name, { value, writable: false, enumerable: false, configurable: false })
}

/**
 * Keeps a function such as `Date.now` replaceable after its holder is frozen, because some tests replace it. A project
 * gains nothing from that, since no test's result depends on these functions.
 */
function makeReplaceable(holder: object, name: string): void {
  let current: unknown = Object.freeze(Reflect.get(holder, name))
  const set = (next: unknown): void => {
    current = next
  }
  Object.defineProperty(holder, name, { get: () => current, set, configurable: false })
}

/** Returns a restricted `process` object for the project. */
function restrictedProcess(env: object, write: (text: string) => unknown): object {
  const { platform, arch, version, versions, nextTick, hrtime, pid, cwd, uptime, memoryUsage, cpuUsage } = process
  const passedThrough = { platform, arch, version, versions, nextTick, hrtime, pid, cwd, uptime, memoryUsage, cpuUsage }
  const ignored = { on: noop, once: noop, off: noop, emitWarning: noop }
  const stream = { ...ignored, write, isTTY: false }

  const exit = (code?: unknown): never => {
    throw new Error(`process.exit unexpectedly called with "${String(code)}"`) // the same message as Vitest's
  }

  return {
    ...passedThrough,
    ...ignored,
    exit,
    env,
    argv: ["node", "suite"],
    execArgv: [],
    stdout: stream,
    stderr: stream,
  }
}

/** Restricts Unix sockets to `folder`. Their names are paths, but Node's permission model does not check them. */
function confineSockets(folder: string): void {
  // Node does not export the native class behind Unix sockets, but our standard input is an instance of it.
  const pipe = Object.getPrototypeOf(Reflect.get(process.stdin, "_handle")) as object
  const inOpenFolder = /^\/proc\/self\/fd\/\d+\/[^/]+$/ // see `disk.ts`
  const isInside = (path: unknown): boolean => {
    if (typeof path !== "string" || path.includes("\0")) return false
    return isWithin(folder, resolve(path)) || inOpenFolder.test(resolve(path))
  }

  const argumentIndexOfPath = { bind: 0, connect: 1 }
  for (const [name, argumentIndex] of Object.entries(argumentIndexOfPath)) {
    const real = Reflect.get(pipe, name) as () => unknown
    const confined = function (this: unknown, ...args: readonly unknown[]): unknown {
      if (!isInside(args[argumentIndex])) throw new Error(`EACCES: permission denied, ${name}`)
      return Reflect.apply(real, this, args)
    }
    define(pipe, name, confined)
  }
}

/**
 * Lets even Node's own `process` signal only itself, in case a project gets hold of it. The permission model does not
 * check signals, and SIGUSR1 opens the debugger of any other Node process, such as the `npx` that has started us.
 */
function confineSignals(): void {
  const ownPid = process.pid
  const kill: (pid: number, signal: unknown) => number = Reflect.get(process, "_kill") // `process.kill` calls this

  define(process, "_kill", (pid: unknown, signal: unknown) =>
    pid === ownPid ? kill(ownPid, signal) : -os.constants.errno.EPERM,
  )
  define(process, "_debugProcess", undefined)
}

/**
 * Each test gets a new copy of the project, and older versions of Node read its file again with `fs.promises.readFile`.
 * The previous copy runs between the steps of that read, and could slip in a text that imports any module. So the file
 * is read once, in one step. Only the loader passes a URL, since a project's paths must be strings.
 */
function readModulesOnce(): void {
  const { readFile } = fs.promises
  const textOf = memoize((path: string) => fs.readFileSync(path, "utf8"))

  Reflect.set(fs.promises, "readFile", async (...args: Parameters<typeof readFile>) => {
    const [path] = args
    const isModule = path instanceof URL && path.pathname.endsWith(".mjs")
    return isModule ? textOf(fileURLToPath(path)) : await readFile(...args)
  })
}

/**
 * Makes stack traces show only the project's own frames, so that a project cannot find out which test is calling it.
 */
function hideSuite(): void {
  const suite = import.meta.url
  Reflect.deleteProperty(util, "getCallSites")
  Error.prepareStackTrace = (error, sites) => {
    const projectSites = sites.filter(
      (site) => site.getFileName()?.startsWith("file:") === true && site.getFileName() !== suite,
    )
    return [String(error), ...projectSites.map(formatFrame)].join("\n")
  }
}

/** Formats a line of a stack trace, with the position from the source map if there is one. */
function formatFrame(site: NodeJS.CallSite): string {
  const file = site.getFileName() ?? ""
  const line = site.getLineNumber() ?? 1
  const column = site.getColumnNumber() ?? 1

  const origin: Partial<SourceOrigin> = findSourceMap(file)?.findOrigin(line, column) ?? {}
  const location = [origin.fileName ?? file, origin.lineNumber ?? line, origin.columnNumber ?? column]
  return `    at ${site.getFunctionName() ?? "<anonymous>"} (${location.join(":")})`
}

/** Disables `RegExp.$1` and the like, which would reveal the last match made by any code, including the suite's. */
function hideLastMatch(): void {
  for (const key of Object.getOwnPropertyNames(RegExp).filter((name) => /^(\$|input|last|left|right)/.test(name))) {
    const refuse = (): never => {
      throw new TypeError(`RegExp.${key} is not available during grading; use the result of exec or match`)
    }
    Object.defineProperty(RegExp, key, { get: refuse, set: refuse })
  }
}

/**
 * Makes `toString` hide the source text of every function. A project could otherwise use that text to tell which Raft
 * implementation it was given.
 */
function hideSourceTexts(): void {
  Function.prototype.toString = () => "function () { [native code] }"
}
