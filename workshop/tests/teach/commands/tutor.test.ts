/** Tests `workshop tutor`, which writes instructions for coding assistants. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { settingsPath } from "../../../course/editor-settings.ts"
import { addTutorFiles, marked } from "../../../teach/commands/tutor.ts"
import { tutorFiles } from "../../../teach/kit/templates.ts"
import { filesIn, writeFiles } from "../../../lib/files.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { capture } from "../../helpers/run-here.ts"

const textOf = (path: string): string => tutorFiles().get(path) ?? expect.fail()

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
  expect(read("AGENTS.md")).not.toMatch(/sealed|kit\.json|^<!-- (?!.*workshop tutor)/m)
  expect(JSON.parse(read(settingsPath))).toEqual({ "editor.inlineSuggest.enabled": false })
})

test("tutor replaces what is between its markers, and keeps what a student has written around them", async () => {
  const { read, tutor } = makeClone({ "AGENTS.md": `Before\r\n\r\n${marked("Other words.")}\r\n\r\nAfter\r\n` })

  expect((await tutor()).isDone).toBe(true)
  expect(read("AGENTS.md")).toBe(`Before\n\n${marked(textOf("AGENTS.md"))}\n\nAfter\n`)
})

test.each([
  ["no marker", textOf("AGENTS.md").replace("## Do not", "Answer in French.\n\n## Do not")],
  ["only the first marker", marked("Answer in French.").replace(/.*$/, "")],
])("tutor leaves a file alone that has %s", async (_, text) => {
  const { read, tutor } = makeClone({ "AGENTS.md": text })

  expect((await tutor()).isDone).toBe(false)
  expect(read("AGENTS.md")).toBe(text)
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
