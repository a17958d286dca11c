/**
 * Tests `reset` and `start --language`. Both replace a student's files, and whatever they replace must be recoverable.
 */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { readSkeletons, skeletonOf } from "../../../../course/skeletons.ts"
import { filesIn } from "../../../../lib/files.ts"
import { LightClone } from "../../../helpers/clone.ts"
import { expectSuccess, expectUsageError } from "../../../helpers/run-here.ts"

const clone = new LightClone()
const project = "projects/04-the-log"
const index = `${project}/index.ts`

function textsIn(folder: string): Readonly<Record<string, string>> {
  const paths = filesIn(folder, clone.path)
  return Object.fromEntries(paths.map((path) => [path, clone.read(path)]))
}

/**
 * Runs the command that an earlier one has printed for getting the work back.
 * @returns its output
 */
async function restore(printed: string): Promise<string> {
  const command = /To get it back: npx workshop (.*)/.exec(printed)?.[1] ?? expect.fail(`nothing was saved: ${printed}`)
  return await clone.expectSuccess(command, "Project 4 is as it was")
}

test("reset asks for confirmation, saves the student's work, and removes added files", async () => {
  clone.solve("04-the-log")
  clone.write(`${project}/extra.ts`, "export {}\n")
  rmSync(join(clone.path, project, "contract.ts"))
  const work = textsIn(project)

  await clone.expectFailure("reset 4", "use --yes")
  expect(textsIn(project)).toEqual(work)

  const printed = await clone.expectSuccess("reset 4 --yes", "Your work is saved in")
  expect(textsIn(project)).toEqual(readSkeletons(project))

  await clone.expectUsageError("reset 4 --restore yesterday", "no such copy of project 4; there are copies from 2")
  await restore(printed)
  expect(textsIn(project)).toEqual(work)
})

test.each(["README.md", "extra.ts", "notes/monday.txt", ".hidden"])(
  "reset saves %s, even if it is the only work",
  async (file) => {
    clone.write(`${project}/${file}`, "mine\n")
    const work = textsIn(project)

    const printed = await clone.expectSuccess("reset 4 --yes", "has been reset")
    await restore(printed)

    expect(textsIn(project)).toEqual(work)
  },
)

test("reset leaves other projects alone", async () => {
  clone.solve("03-planning")
  clone.solve("05-log-replication")
  clone.write("projects/shared.ts", "// mine\n")
  const before = textsIn("projects")

  clone.solve("04-the-log")
  await clone.expectSuccess("reset 4 --yes", "has been reset")

  expect(textsIn("projects")).toEqual(before)
})

test("--restore saves the work that it replaces, and every copy stays", async () => {
  clone.write(index, "// first try\n")
  const firstSaved = await clone.expectSuccess("reset 4 --yes", "has been reset")
  clone.write(index, "// second try\n")
  const secondSaved = await restore(firstSaved)

  await restore(secondSaved)
  expect(clone.read(index)).toBe("// second try\n")

  await restore(firstSaved)
  expect(clone.read(index)).toBe("// first try\n")
})

test("reset brings back a project whose folder was deleted", async () => {
  rmSync(join(clone.path, project), { recursive: true })
  await expectUsageError("hint 4", "npx workshop reset 4 restores it", clone.inSubprocess)

  await clone.expectSuccess("reset 4 --yes", "")
  expect(textsIn(project)).toEqual(readSkeletons(project))
})

test("without git, work that was done before the first command counts as work, and reset removes it", async () => {
  clone.solve("04-the-log")
  await expectSuccess("", "The log day 1 started, not tested yet", clone.inSubprocess)

  await clone.expectSuccess("reset 4 --yes", /Your work is saved .* has been reset/)
  expect(clone.read(index)).toBe(skeletonOf(index))
})

test("start adds a skeleton in another language, and reset restores it; both save existing work", async () => {
  const file = "projects/python/the_log.py"
  clone.solve("04-the-log")
  const inTypeScript = clone.read(index)

  const switched = /Your work is saved in .*You write projects\/python\/the_log.py/
  const typeScriptSaved = await clone.expectSuccess("start 4 --language python", switched)
  const skeleton = clone.read(file)

  clone.write(file, "# mine\n")
  expect((await clone.workshop("start", "4", "--language", "python")).out).not.toContain("kept")
  expect(clone.read(file)).toBe("# mine\n")
  await clone.expectSuccess(
    "start 5",
    /Open projects\/python\/log_replication.py and start with lead.* Return the node /,
  )

  const pythonSaved = await clone.expectSuccess("reset 4 --yes", /reset 4 --restore \S+ projects\/python\/the_log.py /)
  expect(clone.read(file)).toBe(skeleton)
  await restore(pythonSaved)
  expect(clone.read(file)).toBe("# mine\n")

  await clone.workshop("start", "4", "--language", "typescript")
  expect(clone.read(index)).toBe(skeletonOf(index))
  await restore(typeScriptSaved)
  expect(clone.read(index)).toBe(inTypeScript)
})
