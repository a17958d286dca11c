/** Tests `workshop tutor`, which writes instructions for coding assistants. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, test, vi } from "vitest"
import { addTutorFiles } from "../../../teach/commands/tutor.ts"
import { tutorFiles } from "../../../teach/kit/contents.ts"
import { filesIn, writeFiles } from "../../../lib/files.ts"
import { makeFolder } from "../../helpers/folder.ts"

test("tutor writes instructions for a full clone, can run twice, and never overwrites a student's file", () => {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true)
  onTestFinished(() => write.mockRestore())

  const sourceRoot = makeFolder({ "CLAUDE.md": "mine\n" })
  const read = (path: string): string => readFileSync(join(sourceRoot, path), "utf8")

  expect(addTutorFiles(sourceRoot)).toBe(false)
  expect(filesIn(".", sourceRoot)).toEqual(["CLAUDE.md"])

  // The student adds the sentence that the refusal suggests.
  const printed = write.mock.calls.join()
  const suggestion = tutorFiles().get("CLAUDE.md")?.trim() ?? ""
  expect(printed).toContain(suggestion)

  const studentsFile = `mine\n${suggestion}\n`
  writeFiles(sourceRoot, [["CLAUDE.md", studentsFile]])

  expect(addTutorFiles(sourceRoot)).toBe(true)
  expect(addTutorFiles(sourceRoot)).toBe(true)
  expect(read("CLAUDE.md")).toEqual(studentsFile)
  expect(filesIn(".", sourceRoot)).toEqual([".github/copilot-instructions.md", "AGENTS.md", "CLAUDE.md"])
  expect(read("AGENTS.md")).toContain("`solutions/`, `tests/`")
  expect(read("AGENTS.md")).not.toMatch(/sealed|kit\.json|<!--/)
})
