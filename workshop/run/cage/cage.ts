/** The cage is the sandbox in which `grade` runs a submission. This file has its folder and its command line. */
import { readdirSync, rmSync, symlinkSync, mkdtempSync, realpathSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { UsageError } from "../../lib/usage-error.ts"
import { root } from "../../lib/root.ts"
import type { CodeSource } from "../code-source.ts"
import type { After } from "../../lib/clean-up.ts"

/** A sandbox in which a suite runs together with untrusted code. */
export interface Cage {
  /** The only folder that is writable from inside the cage. */
  readonly folder: string
  /** Additional files and folders that are readable from inside the cage. */
  readonly readable: readonly string[]
  /** The memory limit, in MiB. */
  readonly memory: number
  /** The CPU time after which the system kills the process, in seconds. */
  readonly seconds: number
  /** Links a Raft for the suite, which cannot start a bundler in the cage. */
  readonly link?: (source: CodeSource, entry: string) => Promise<string>
}

/** @throws UsageError on Windows, which has neither the limits nor the signals that a cage uses */
export function requireCage(command: string): void {
  if (process.platform === "win32") {
    throw new UsageError(
      `${command} does not run on Windows: use WSL (https://learn.microsoft.com/windows/wsl/install)`,
    )
  }
}

/** Creates a cage with an empty folder. The folder is outside the repository because socket paths must be short. */
export function openCage(after: After, options: Omit<Cage, "folder">): Cage {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "workshop-cage-")))
  after(() => rmSync(folder, { recursive: true, force: true }))
  return { ...options, folder }
}

export const withoutEval = "--disallow-code-generation-from-strings"

const supportedFlags = process.allowedNodeEnvironmentFlags

/**
 * While the suite is loading, it reads our files, such as planted bugs and packages, through this link. The link is
 * removed before a project is loaded. From then on, these files are unreachable.
 */
const repositoryLink = ({ folder }: Cage): string => `${folder}-ours`

export function linkRepository(cage: Cage): void {
  unlinkRepository(cage)
  // An earlier process may have left files in the cage.
  for (const name of readdirSync(cage.folder)) rmSync(join(cage.folder, name), { recursive: true })
  symlinkSync(root, repositoryLink(cage))
}

export function unlinkRepository(cage: Cage): void {
  rmSync(repositoryLink(cage), { force: true })
}

/**
 * Newer versions of Node reserve this many MiB for compiled code when they start. The limit counts them, although they
 * are not used.
 */
const reservedForCode = parseInt(process.versions.node) >= 24 ? 512 : 0

/**
 * The command that runs Node under its permission model (https://nodejs.org/api/permissions.html): no processes,
 * threads or add-ons, and only the files listed here. Memory and CPU time are limited.
 */
export function cagedCommand(cage: Cage, args: readonly string[]): readonly [string, readonly string[]] {
  const { folder, readable, memory, seconds } = cage
  const limits = [
    "ulimit -c 0", // no core dumps
    "ulimit -f 200000", // the size of a file, in blocks
    `ulimit -t ${seconds}`, // CPU time
    `ulimit -d ${(memory + reservedForCode) * 1024}`, // memory, in KiB
  ]
  const script = `${limits.join("; ")}; exec "$@"`

  const files = [folder, repositoryLink(cage), join(root, "node_modules"), ...readable]
  const flags = [
    supportedFlags.has("--permission") ? "--permission" : "--experimental-permission",
    ...files.map((path) => `--allow-fs-read=${path}`),
    `--allow-fs-write=${folder}`,
    ...(supportedFlags.has("--allow-net") ? ["--allow-net"] : []), // older versions of Node do not restrict the network
    withoutEval,
    `--max-old-space-size=${Math.floor(memory / 2)}`,
  ]

  return ["/bin/sh", ["-c", script, "sh", process.execPath, ...flags, ...args]]
}

/** The environment variables for a caged process. None of ours are inherited. */
export function environment(cage: Cage): NodeJS.ProcessEnv {
  const { folder } = cage
  return { TMPDIR: folder, HOME: folder, PATH: "/usr/bin:/bin", WORKSHOP_ROOT: repositoryLink(cage) }
}
