/** Provided: runs one of the cluster's servers as a process. */
import * as code from "#11-the-rest-of-raft"
import { UsageError, type Flags } from "../../03-planning/given/terminal.ts"
import { requireFreeAddresses } from "../../10-the-system/given/internal/free-addresses.ts"
import { runServer } from "../../10-the-system/given/internal/program.ts"
import type { FullServerOptions } from "../contract.ts"
import { backUp } from "./internal/folder/backup.ts"
import { readText } from "./internal/folder/files.ts"

const usage =
  "npx workshop run 11 --id <server> [--cluster <file>] [--data <folder>] " +
  "[--new [--voters <server>,...] | --join | --moved | --restore <file> | --backup <file>] " +
  "[--lease] [--secret-file <file>] [--compact-at <entries>]"

const more = {
  join: { type: "boolean" },
  moved: { type: "boolean" },
  restore: { type: "string" },
  backup: { type: "string" },
  voters: { type: "string" },
  lease: { type: "boolean" },
  "secret-file": { type: "string" },
  "compact-at": { type: "string" },
} as const

await runServer(usage, more, async (options, flags) => {
  const { backup, "compact-at": compactAt } = flags
  if (typeof compactAt === "string" && !/^[1-9]\d{0,8}$/.test(compactAt)) {
    throw new UsageError(`--compact-at ${compactAt}: expected a positive number of entries`)
  }
  requireEffect({ ...flags, new: options.isNew })

  if (typeof backup === "string") {
    await backUp(code, options, backup)
    return null
  }

  const fullOptions = withFlags(options, flags)
  await requireFreeAddresses(fullOptions)
  return await code.startFullServer(fullOptions)
})

/** Adds this project's flags to the options that project 10 also has. */
function withFlags(common: FullServerOptions, flags: Flags["more"]): FullServerOptions {
  const { join, moved, restore, voters, lease, "secret-file": secretFile, "compact-at": compactAt } = flags

  let options: FullServerOptions = { ...common, hasMoved: moved === true, lease: lease === true }
  if (typeof voters === "string") options = { ...options, voters: voters.split(",") }
  if (join === true) options = { ...options, voters: [] }
  if (typeof restore === "string") options = { ...options, restore }
  if (typeof compactAt === "string") options = { ...options, compactAt: Number(compactAt) }
  if (typeof secretFile === "string") options = { ...options, secret: readSecret(secretFile) }
  return options
}

/**
 * Throws a `UsageError` if an option would have no effect in combination with the others. Options that do not fit the
 * state of the server's folder are refused later, by `openOwnDisk`.
 */
function requireEffect(flags: Flags["more"]): void {
  const passed = (...names: readonly string[]): readonly string[] =>
    names.filter((name) => (flags[name] ?? false) !== false).map((name) => `--${name}`)

  const modes = passed("new", "join", "moved", "restore", "backup")
  if (modes.length > 1) throw new UsageError(`${modes.join(" and ")} exclude each other: pass only one`)

  if (passed("voters").length > 0 && !modes.includes("--new")) {
    throw new UsageError(
      "--voters is only for the first start, with --new. " +
        "If the cluster has run before, leave it out, and change the voters with RAFT members. Otherwise, add --new",
    )
  }

  const settings = passed("lease", "secret-file", "compact-at")
  if (modes.includes("--backup") && settings.length > 0) {
    throw new UsageError(`--backup starts no server: leave out ${settings.join(" and ")}`)
  }
}

/** Reads the cluster's secret. It comes from a file because anyone on the machine can see a command line. */
function readSecret(file: string): string {
  const secret = readText(file).trim()
  if (secret.length < 16) throw new UsageError(`--secret-file ${file}: a secret must have at least 16 characters`)
  return secret
}
