/** Tests that an instructor's own files leave their clone neither through git nor in a kit. */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { unseal } from "../../course/sealed/seal.ts"
import { filesIn } from "../../lib/files.ts"
import { git } from "../../lib/git.ts"
import { SharedClone } from "../helpers/clone.ts"
import { makeFolder } from "../helpers/folder.ts"

const clone = new SharedClone()
git(clone.path, ["init", "--quiet"])
git(clone.path, ["add", "--all"])

test.skipIf(process.platform === "win32")(
  "git ignores a course folder of any name, and the page names all files",
  async () => {
    const source = makeFolder({ "ada/index.ts": "(", "ada/NOTES.md": "I had help.", "ada/mine.test.ts": "" })
    clone.write("fall [2027]/roster.csv", "ada")

    const { code } = await clone.workshop("grade", source, "4", "--no-run", "--course", "fall [2027]")
    expect(code).toBe(0)
    expect(git(clone.path, ["ls-files", "--others", "--exclude-standard"])).toBe("")
    expect(clone.read("fall [2027]/out/history/ada.html")).toContain("NOTES.md, index.ts, mine.test.ts")

    await clone.expectUsageError("grade --course .github", "git rm")
  },
)

test("a kit has no file that git does not track, and names them", async () => {
  const untracked = ["docs/learn/my-midterm-notes.md", "solutions/04-the-log/draft.ts", "workshop/lib/mine.ts"]
  for (const path of untracked) clone.write(path, 'export const secret = "the midterm"')

  const kit = join(makeFolder(), "kit")
  const printed = await clone.expectSuccess(`kit ${kit} --without tests --with-reference 4`, "left out")

  for (const path of untracked) {
    expect([path, printed.includes(path), existsSync(join(kit, path))]).toEqual([path, true, false])
  }

  const sealed = filesIn("sealed", kit).map((path) => unseal(readFileSync(join(kit, path))))
  expect(sealed).not.toEqual([])
  expect(JSON.stringify(sealed)).not.toContain("the midterm")
})
