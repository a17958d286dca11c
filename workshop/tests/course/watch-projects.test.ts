import { rmSync, utimesSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, test, vi } from "vitest"
import { parseStage } from "../../course/stages.ts"
import { watchProjects } from "../../course/watch-projects.ts"
import { writeFiles } from "../../lib/files.ts"
import { makeFolder } from "../helpers/folder.ts"

const log = "projects/04-the-log"

/** Watches project 5, makes a change, and counts the notifications. */
function notificationsAfter(change: (folder: string) => void): number {
  const folder = makeFolder({ [`${log}/index.ts`]: "", [`${log}/lib/notes.md`]: "" })
  for (const path of [log, `${log}/lib`]) utimesSync(join(folder, path), 0, 0) // a file system's clock may be coarse

  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const onChange = vi.fn()
  const stop = watchProjects(folder, parseStage("5"), onChange)

  change(folder)
  vi.advanceTimersByTime(5_000)
  stop()
  return onChange.mock.calls.length
}

test.each([
  { path: `${log}/index.ts`, expected: 1 },
  { path: `${log}/lib/new.ts`, expected: 1 },
  { path: "projects/05-log-replication/index.ts", expected: 1 },
  { path: `${log}/new.md`, expected: 0 },
  { path: "projects/06-consensus/index.ts", expected: 0 },
])("writing $path causes $expected notifications", ({ path, expected }) => {
  expect(notificationsAfter((folder) => writeFiles(folder, [[path, "new"]]))).toBe(expected)
})

test("a project that is removed is noticed", () => {
  expect(notificationsAfter((folder) => rmSync(join(folder, log), { recursive: true }))).toBe(1)
})
