/**
 * Loads a copy of esbuild's library whose process runs in a sandbox. The library has no option for how that process is
 * started, so we evaluate its file ourselves, and decide which of Node's modules it gets.
 */
import type { ChildProcess } from "node:child_process"
import { existsSync, readFileSync } from "node:fs"
import { createRequire } from "node:module"
import { Socket } from "node:net"
import { dirname, join, resolve } from "node:path"
import { compileFunction } from "node:vm"
import { courseRoot } from "../../lib/roots.ts"
import type { Esbuild } from "../compile/node/bundler-process.ts"
import type { Bubblewrap } from "./bubblewrap.ts"
import { launch } from "./launch.ts"

export interface SandboxedEsbuild {
  readonly library: Esbuild
  /** The latest process that the library has started. In bubblewrap, esbuild is a descendant of it. */
  readonly process: () => ChildProcess | undefined
}

/** The modules that the library gets unchanged. If a later version asks for another, it fails to load. */
const harmlessModules = ["crypto", "os", "path", "tty"]

/**
 * In bubblewrap, the process sees its own program and the system's libraries, but no file of the instructor's or of any
 * submission. Plugins must hand it every text.
 * @param memoryMiB  the limit that the system enforces
 */
export function loadSandboxedEsbuild(bubblewrap: Bubblewrap | undefined, memoryMiB: number): SandboxedEsbuild {
  let child: ChildProcess | undefined

  function spawn(program: string, args: readonly string[]): ChildProcess {
    const path = resolve(program)
    const mounts = { folder: "/empty", folderMiB: 1, readable: [path], links: [] }
    child = launch([path, ...args], { bubblewrap, mounts, cwd: "/", env: {}, memoryMiB })

    // The library looks after the input and the output. The other pipes must not keep our own process alive.
    const otherPipes = child.stdio.slice(2).filter((pipe) => pipe instanceof Socket)
    for (const pipe of otherPipes) pipe.resume().unref()
    return child
  }

  // The library would pass long texts through temporary files, and read whichever file the process names in its reply.
  // Without those functions, it uses the pipe.
  const library = evaluateLibrary({ child_process: { spawn }, fs: { existsSync } })
  return { library, process: () => child }
}

/** @param replaced  what the library gets in place of Node's modules, by their names */
function evaluateLibrary(replaced: Readonly<Record<string, object>>): Esbuild {
  const file = createRequire(join(courseRoot, "package.json")).resolve("esbuild")
  const realRequire = createRequire(file)

  function require(name: string): unknown {
    if (harmlessModules.includes(name)) return realRequire(name)
    if (Object.hasOwn(replaced, name)) return replaced[name]
    throw new Error(`esbuild's library may not use ${name} in the sandbox`)
  }
  require.resolve = realRequire.resolve

  const module = { exports: {} }
  const parameters = { module, require, __filename: file, __dirname: dirname(file) }
  const run = compileFunction(readFileSync(file, "utf8"), Object.keys(parameters), { filename: file })
  Reflect.apply(run, undefined, Object.values(parameters))

  return module.exports as Esbuild
}
