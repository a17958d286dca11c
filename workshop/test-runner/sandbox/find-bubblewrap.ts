/**
 * Finds out whether bubblewrap works on this machine, by starting a sandbox with it. That it is installed says little,
 * since a container or a security module may refuse it the namespaces.
 */
import { once } from "node:events"
import { delimiter, isAbsolute } from "node:path"
import { text } from "node:stream/consumers"
import { isFile, join, writeFile } from "#host/files"
import { makeTempFolder, removeTempFolder } from "#host/temp-folders"
import { withCleanUp } from "../../lib/clean-up.ts"
import { memoize } from "../../lib/memoize.ts"
import { messageOf } from "../../lib/text/style.ts"
import type { Bubblewrap } from "./bubblewrap.ts"
import { SandboxedProcess } from "./sandboxed-process.ts"

export type BubblewrapSearch =
  | { readonly kind: "works"; readonly bubblewrap: Bubblewrap }
  | { readonly kind: "not Linux" | "not installed"; readonly bubblewrap?: undefined }
  | { readonly kind: "fails"; readonly error: string; readonly bubblewrap?: undefined }

/** Tries the first `bwrap` on the PATH. The result is remembered, so that all submissions get the same sandbox. */
export const findBubblewrap = (): Promise<BubblewrapSearch> => findIn(process.env.PATH ?? "")

const findIn = memoize(async (searchPath: string): Promise<BubblewrapSearch> => {
  if (process.platform !== "linux") return { kind: "not Linux" }

  const folders = searchPath.split(delimiter).filter(isAbsolute)
  const path = folders.map((folder) => join(folder, "bwrap")).find(isFile)
  if (path === undefined) return { kind: "not installed" }

  const withLimits = await tryOut({ path, hasLimits: true })
  return withLimits.kind === "works" ? withLimits : await tryOut({ path, hasLimits: false })
})

/** A program that goes through the same steps as a suite: it sees the repository, reports, and then sees it no more. */
const probe = `
  import { existsSync } from "node:fs"
  const seesSources = () => existsSync(process.env.WORKSHOP_ROOT + "/tests")

  if (seesSources()) console.log("loaded")
  else process.exit(1)
  process.stdin.resume().on("end", () => process.exit(seesSources() ? 1 : 0))`

const probeLimits = { memory: 1024, seconds: 60 }

async function tryOut(bubblewrap: Bubblewrap): Promise<BubblewrapSearch> {
  try {
    await runProbe(bubblewrap)
    return { kind: "works", bubblewrap }
  } catch (error) {
    return { kind: "fails", error: messageOf(error) }
  }
}

/** @throws if the probe fails, with the first line that bubblewrap or Node has printed */
function runProbe(bubblewrap: Bubblewrap): Promise<void> {
  return withCleanUp(async (after) => {
    const folder = makeTempFolder("probe")
    after(() => removeTempFolder(folder))
    const program = join(folder, "probe.mjs")
    writeFile(program, probe)

    const suite = { bugFiles: [], dataFiles: [], bundleRaft: () => Promise.resolve(undefined) }
    const sandboxed = new SandboxedProcess({ bubblewrap, readable: [], suite, ...probeLimits }, program)
    after(() => sandboxed.end())
    const timer = setTimeout(() => sandboxed.end(), 1000 * probeLimits.seconds)
    after(() => clearTimeout(timer))

    const { child } = sandboxed
    const errorOutput = text(child.stderr)
    const closed = once(child, "close")
    const hasLoaded = await Promise.race([once(child.stdout, "data").then(() => true), closed.then(() => false)])

    sandboxed.removeSources()
    child.stdin.destroy()
    await closed
    if (hasLoaded && child.exitCode === 0) return

    const [firstLine = ""] = (await errorOutput).trim().split("\n")
    throw new Error(
      firstLine || `our test program ended with ${child.signalCode ?? `exit code ${child.exitCode ?? 0}`}`,
    )
  })
}
