/**
 * Keeps the work from the editor that the book serves, in `.backups/editor/`. A browser's storage is separate for each
 * port, and the port may differ from last time. `editor/page/book-copy.ts` is the other side.
 */
import { existsSync, readFileSync } from "node:fs"
import { join, relative } from "node:path"
import * as z from "zod"
import { writeAtomically } from "#host/files"
import { backupsFolder, backupTime } from "../course/backups.ts"
import { asShipped, isEditable } from "../course/editor-projects.ts"
import { writeFiles } from "../lib/files.ts"
import { workRoot } from "../lib/roots.ts"

/** A file in the editor. `changedAt` is in milliseconds since 1970, or 0 if it is not known. */
const item = z.object({ text: z.string(), changedAt: z.number() })
const keptWork = z.record(z.string(), item)

const workRequest = z.object({
  kind: z.literal("editor's work"),
  /** The page's version of a file, and when the page last had the same files as the server, or -1 if it never has. */
  offer: z.object({ path: z.string(), item, lastSyncAt: z.number() }).optional(),
})

export type WorkItem = z.infer<typeof item>
export type WorkRequest = z.infer<typeof workRequest>

export interface WorkAnswer {
  /** The latest version of each file, by its path. */
  readonly items: Readonly<Record<string, WorkItem>>
  /** Where the older version has been put, if the file was changed under two addresses independently. */
  readonly backup?: string | undefined
}

const folder = join(backupsFolder, "editor")
const workFile = join(folder, "work.json")

export const isWorkRequest = (request: unknown): request is WorkRequest => workRequest.safeParse(request).success

export function answerEditor({ offer }: WorkRequest): WorkAnswer {
  // Another book may be running, so the file is read every time.
  const items = existsSync(workFile) ? keptWork.parse(JSON.parse(readFileSync(workFile, "utf8"))) : {}
  if (!offer) return { items }

  const { path, item: offered, lastSyncAt } = offer
  const kept = items[path]
  const isNewer = !kept || offered.changedAt > kept.changedAt
  const older = isNewer ? kept : offered

  // Usually the newer version has been made from the older one, which both sides had when they last agreed.
  const isLost = older !== undefined && older.changedAt > lastSyncAt && offered.text !== kept?.text
  const backup = isLost ? backUp(path, older) : undefined
  if (!isNewer) return { items, backup }

  const merged = { ...items, [path]: offered }
  writeAtomically(workFile, JSON.stringify(merged))
  return { items: merged, backup }
}

function backUp(path: string, { text }: WorkItem): string | undefined {
  if (!isEditable(path) || text === asShipped) return undefined

  const copy = join(folder, backupTime())
  writeFiles(copy, [[path, text]])
  return relative(workRoot, join(copy, path))
}
