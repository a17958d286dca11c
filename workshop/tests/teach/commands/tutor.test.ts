/** Tests `workshop tutor`, which writes instructions for coding assistants. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { settingsPath } from "../../../course/editor-settings.ts"
import { addTutorFiles, findOwnText, fingerprintOf } from "../../../teach/commands/tutor.ts"
import { tutorFiles } from "../../../teach/kit/contents.ts"
import { filesIn, writeFiles } from "../../../lib/files.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { capture } from "../../helpers/run-here.ts"

const textOf = (path: string): string => tutorFiles().get(path)?.trim() ?? expect.fail()

function makeClone(files: Readonly<Record<string, string>>) {
  const folder = makeFolder(files)
  const read = (path: string): string => readFileSync(join(folder, path), "utf8")

  async function tutor() {
    let isDone = false
    const { out } = await capture(() => {
      isDone = addTutorFiles(folder)
      return Promise.resolve()
    })
    return { isDone, out }
  }

  return { folder, read, tutor }
}

test("tutor writes instructions for a full clone, can run twice, and never overwrites a student's file", async () => {
  const { folder, read, tutor } = makeClone({ "CLAUDE.md": "mine\n" })

  const refusal = await tutor()
  expect(refusal.isDone).toBe(false)
  expect(filesIn(".", folder)).toEqual(["CLAUDE.md"])

  // The student adds the line that the refusal suggests.
  expect(refusal.out).toContain("@AGENTS.md")
  const studentsFile = "mine\n@AGENTS.md\n"
  writeFiles(folder, [["CLAUDE.md", studentsFile]])

  expect((await tutor()).isDone).toBe(true)
  expect((await tutor()).out).toContain("already there")
  expect(read("CLAUDE.md")).toEqual(studentsFile)
  expect(filesIn(".", folder)).toEqual([".github/copilot-instructions.md", settingsPath, "AGENTS.md", "CLAUDE.md"])
  expect(read("AGENTS.md")).toContain("`solutions/`, `tests/`")
  expect(read("AGENTS.md")).not.toMatch(/sealed|kit\.json|^<!--/m)
  expect(JSON.parse(read(settingsPath))).toEqual({ "editor.inlineSuggest.enabled": false })
})

test.each([...tutorFiles().keys()])("a later release can find this release's %s, in order to replace it", (path) => {
  const text = textOf(path)
  const advice = `add "${fingerprintOf(text)}" to ownFingerprints in tutor.ts, and keep the others`

  expect(findOwnText(`my notes\n\n${text}\n\nmore of them\n`), advice).toBe(text)
})

test("tutor replaces its own earlier text, and keeps what a student has written around it", async () => {
  const earlier = "Read [AGENTS.md](AGENTS.md) for instructions on how to help here."
  const reformatted = textOf("AGENTS.md").replaceAll("\n  ", " ")
  const { read, tutor } = makeClone({
    "CLAUDE.md": `Be brief.\r\n${earlier}\r\n`,
    "AGENTS.md": `Before\n\n${reformatted}\n\nAfter\n`,
  })

  expect((await tutor()).isDone).toBe(true)
  expect(read("CLAUDE.md")).toBe("Be brief.\n@AGENTS.md\n")
  expect(read("AGENTS.md")).toBe(`Before\n\n${textOf("AGENTS.md")}\n\nAfter\n`)
})

test("tutor leaves instructions alone that a student has edited", async () => {
  const edited = textOf("AGENTS.md").replace("## Do not", "Answer in French.\n\n## Do not")
  const { read, tutor } = makeClone({ "AGENTS.md": edited })

  expect((await tutor()).isDone).toBe(false)
  expect(read("AGENTS.md")).toBe(edited)
})

test.each([
  { settings: '{ "editor.tabSize": 2 }', isLineNeeded: true },
  { settings: '{\n  // "editor.inlineSuggest.enabled": false\n}', isLineNeeded: true },
  { settings: '{ "editor.inlineSuggest.enabled":false }', isLineNeeded: false },
])("tutor does not change the settings $settings", async ({ settings, isLineNeeded }) => {
  const { read, tutor } = makeClone({ [settingsPath]: settings })
  const { isDone, out } = await tutor()

  expect(isDone).toBe(true)
  expect(out.includes('"editor.inlineSuggest.enabled": false')).toBe(isLineNeeded)
  expect(read(settingsPath)).toBe(settings)
})
