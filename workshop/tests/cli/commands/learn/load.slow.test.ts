/** Tests the two ways by which work from the editor in the browser reaches a clone. Neither may lose any. */
import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { createTar } from "nanotar"
import { describe, expect, onTestFinished, test } from "vitest"
import { answerEditor } from "../../../../book/editor-work.ts"
import { skeletonOf } from "../../../../course/skeletons.ts"
import { Student } from "../../../helpers/student.ts"

const student = new Student()
const log = "projects/04-the-log/index.ts"
const replication = "projects/05-log-replication/index.ts"

/** Writes an archive, and returns the command that loads it. */
function archiveOf(files: Readonly<Record<string, string>>): string {
  const path = join(student.path, "work.tar")
  writeFileSync(path, createTar(Object.entries(files).map(([name, data]) => ({ name, data }))))
  onTestFinished(() => rmSync(path, { force: true }))
  return `load ${path}`
}

describe("load", () => {
  test("keeps a copy of the work that it replaces, and only of that", async () => {
    student.write(log, "// from the clone")
    const printed = await student.succeeds(archiveOf({ [log]: "// from the browser", [replication]: "// new" }))
    expect([student.read(log), student.read(replication)]).toEqual(["// from the browser", "// new"])

    const restores = printed.match(/reset \d+ --restore .*/g) ?? []
    expect(restores).toHaveLength(1)
    for (const restore of restores) await student.succeeds(restore)
    expect(student.read(log)).toBe("// from the clone")
  })

  test("does not replace work with a skeleton", async () => {
    student.write(log, "// from the clone")
    await student.succeeds(archiveOf({ [log]: skeletonOf(log) }))
    expect(student.read(log)).toBe("// from the clone")
  })

  test("refuses a file that is missing, or has nothing that the editor can change", async () => {
    await student.isRefused("load missing.tar")
    await student.isRefused(archiveOf({ "projects/04-the-log/contract.ts": "", "workshop/bin/main.ts": "" }))
  })
})

describe("the book's copy of the editor's work", () => {
  const kind = "editor's work"
  const offer = (text: string, changedAt: number, lastSyncAt: number) =>
    answerEditor({ kind, offer: { path: log, item: { text, changedAt }, lastSyncAt } })

  test("has the latest version of a file, and no backup of a version that was edited", () => {
    offer("first", 10, 5)
    expect(offer("second", 20, 10).backup).toBeUndefined()
    expect(offer("first", 10, 10).backup).toBeUndefined() // a page under an address that was used earlier

    expect(answerEditor({ kind }).items[log]?.text).toBe("second")
  })

  test.for([
    { when: "earlier", changedAt: 15, latest: "on the server", older: "in the page" },
    { when: "later", changedAt: 25, latest: "in the page", older: "on the server" },
  ])("keeps both versions if a page has changed a file $when, without the server", ({ changedAt, latest, older }) => {
    offer("on the server", 20, 10)
    const { items, backup = "" } = offer("in the page", changedAt, 10)

    expect([items[log]?.text, student.read(backup)]).toEqual([latest, older])
  })
})
