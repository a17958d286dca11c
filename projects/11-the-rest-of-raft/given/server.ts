/** Given: runs one of the cluster's servers as a process. */
import * as code from "#11-the-rest-of-raft"
import { UsageError } from "../../03-planning/given/terminal.ts"
import { runServer } from "../../10-the-system/given/internal/program.ts"
import { backUp } from "./internal/folder/backup.ts"
import { readText } from "./internal/folder/files.ts"

const usage =
  "npx workshop run 11 --id <server> [--cluster <file>] [--data <folder>] [--new | --join | --restore <file> | --backup <file>] [--voters <server>,...] [--lease] [--secret-file <file>] [--compact-at <entries>]"

const more = {
  join: { type: "boolean" },
  restore: { type: "string" },
  backup: { type: "string" },
  voters: { type: "string" },
  lease: { type: "boolean" },
  "secret-file": { type: "string" },
  "compact-at": { type: "string" },
} as const

await runServer(usage, more, async (options, typed) => {
  const { join, restore, backup, voters, lease, "secret-file": file, "compact-at": compactAt } = typed
  if (typeof compactAt === "string" && !/^[1-9]\d{0,8}$/.test(compactAt))
    throw new UsageError(`--compact-at ${compactAt}: expected a positive number of entries`)
  if ([options.isNew, join, restore, backup].filter(Boolean).length > 1)
    throw new UsageError("--new, --join, --restore and --backup exclude each other: pass at most one")
  if (voters !== undefined && (join === true || restore !== undefined))
    throw new UsageError("--voters is for the first start with --new: it cannot be used with --join or --restore")
  if (typeof backup === "string") {
    await backUp(code, options, backup)
    return null
  }
  return await code.startFullServer({
    ...options,
    lease: lease === true,
    ...(join === true ? { voters: [] } : typeof voters === "string" && { voters: voters.split(",") }),
    ...(typeof restore === "string" && { restore }),
    ...(typeof compactAt === "string" && { compactAt: Number(compactAt) }),
    ...(typeof file === "string" && { secret: readSecret(file) }),
  })
})

/** The secret is read from a file because anyone on the machine can see a command line. */
function readSecret(file: string): string {
  const secret = readText(file).trim()
  if (secret.length < 16) throw new UsageError(`--secret-file ${file}: a secret must have at least 16 characters`)
  return secret
}
