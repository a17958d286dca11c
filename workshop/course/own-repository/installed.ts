/** Finds out from npm's lockfiles which course a repository has, and runs npm. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { text } from "node:stream/consumers"
import * as z from "zod"
import { exists, join, readText } from "#host/files"
import { withCleanUp } from "../../lib/clean-up.ts"
import { withElapsedTime } from "../../lib/text/output.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { installedCourse } from "../package-links.ts"

const lockedPackage = z.object({ resolved: z.string(), integrity: z.string().default("") })
const lockfileSchema = z.object({ packages: z.object({ [installedCourse]: lockedPackage.optional() }) })

export interface LockedCourse {
  /** Where npm has taken it from. For git, the address ends in `#` and the commit. */
  readonly address: string
  /** The commit, or the tarball's hash. It is the same on every machine. */
  readonly id: string
}

function courseIn(lockfile: string): LockedCourse | undefined {
  if (!exists(lockfile)) return undefined

  const course = lockfileSchema.parse(JSON.parse(readText(lockfile))).packages[installedCourse]
  return course && { address: course.resolved, id: course.resolved.split("#")[1] ?? course.integrity }
}

/** The course that `npm ci` would install. */
export const lockedCourse = (repository: string) => courseIn(join(repository, "package-lock.json"))

export const courseInstalledIn = (repository: string) => courseIn(join(repository, "node_modules/.package-lock.json"))

/** The exit code is 1, because the command was used correctly. */
class NpmFailure extends UsageError {
  override readonly exitCode = 1
}

/**
 * Runs npm, and returns its output.
 * @param activity  for the progress line and for an error, such as `installing the packages`
 */
export function npm(folder: string, args: readonly string[], activity: string): Promise<string> {
  // npx says where npm's script is. Starting that with Node needs no shell, which `npm.cmd` on Windows would.
  const script = process.env.npm_execpath
  const [program, ...programArgs] = script?.endsWith("npm-cli.js") ? [process.execPath, script] : ["npm"]
  const options = ["--loglevel=error", "--no-audit", "--no-fund", "--ignore-scripts"]
  const quickRetries = ["--fetch-retry-mintimeout=2000", "--fetch-retry-maxtimeout=10000"]

  return withCleanUp(async (after) => {
    const child = spawn(program, [...programArgs, ...args, ...options, ...quickRetries], { cwd: folder })
    const closed = once(child, "close")
    after(() => child.kill() && closed)

    const [output, errors] = await withElapsedTime(
      activity,
      Promise.all([text(child.stdout), text(child.stderr), closed]),
    )
    if (child.exitCode !== 0) throw new NpmFailure(`${activity} has failed:\n${errors.trimEnd()}`)
    return output
  })
}
