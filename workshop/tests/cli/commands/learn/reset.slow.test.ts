/**
 * Tests `reset` and `start --language`. Both replace a student's files, and whatever they replace must be recoverable.
 */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { readSkeletons, skeletonOf } from "../../../../course/skeletons.ts"
import { filesIn } from "../../../../lib/files.ts"
import { Student } from "../../../helpers/student.ts"

const student = new Student()
const project = "projects/04-the-log"
const index = `${project}/index.ts`

function textsIn(folder: string): Readonly<Record<string, string>> {
  const paths = filesIn(folder, student.path)
  return Object.fromEntries(paths.map((path) => [path, student.read(path)]))
}

/**
 * Runs the command that an earlier one has printed for getting the work back.
 * @returns its output
 */
async function restore(printed: string): Promise<string> {
  const command =
    /npx workshop (reset 4 --restore .*)/.exec(printed)?.[1] ?? expect.fail(`nothing was saved: ${printed}`)
  return await student.succeeds(command)
}

test("reset asks for confirmation, saves the student's work, and removes added files", async () => {
  student.solve("04-the-log")
  student.write(`${project}/extra.ts`, "export {}\n")
  rmSync(join(student.path, project, "contract.ts"))
  const work = textsIn(project)

  await student.fails("reset 4")
  expect(textsIn(project)).toEqual(work)

  const printed = await student.succeeds("reset 4 --yes")
  expect(textsIn(project)).toEqual(readSkeletons(project))

  await student.isRefused("reset 4 --restore yesterday")
  await restore(printed)
  expect(textsIn(project)).toEqual(work)
})

test.each(["README.md", "extra.ts", "notes/monday.txt", ".hidden"])(
  "reset saves %s, even if it is the only work",
  async (file) => {
    student.write(`${project}/${file}`, "mine\n")
    const work = textsIn(project)

    const printed = await student.succeeds("reset 4 --yes")
    await restore(printed)

    expect(textsIn(project)).toEqual(work)
  },
)

test("reset leaves other projects alone", async () => {
  student.solve("03-planning")
  student.solve("05-log-replication")
  student.write("projects/shared.ts", "// mine\n")
  const before = textsIn("projects")

  student.solve("04-the-log")
  await student.succeeds("reset 4 --yes")

  expect(textsIn("projects")).toEqual(before)
})

test("--restore saves the work that it replaces, and every copy stays", async () => {
  student.write(index, "// first try\n")
  const firstSaved = await student.succeeds("reset 4 --yes")
  student.write(index, "// second try\n")
  const secondSaved = await restore(firstSaved)

  await restore(secondSaved)
  expect(student.read(index)).toBe("// second try\n")

  await restore(firstSaved)
  expect(student.read(index)).toBe("// first try\n")
})

test("a copy survives the deletion of .workshop, even one that is stored in there", async () => {
  student.write(`.workshop/kept/04-the-log/yesterday/${index}`, "// from yesterday\n")
  student.write(index, "// today\n")
  const printed = await student.succeeds("reset 4 --yes")

  rmSync(join(student.path, ".workshop"), { recursive: true })

  await restore(printed)
  expect(student.read(index)).toBe("// today\n")
  await student.succeeds("reset 4 --restore yesterday")
  expect(student.read(index)).toBe("// from yesterday\n")
})

test("reset brings back a project whose folder was deleted", async () => {
  rmSync(join(student.path, project), { recursive: true })
  await student.succeeds("reset 4 --yes")
  expect(textsIn(project)).toEqual(readSkeletons(project))
})

test("without git, work that was done before the first command counts as work, and reset removes it", async () => {
  student.solve("04-the-log")
  expect(await student.overview()).toMatch(/▶ +4 /)

  expect(await student.succeeds("reset 4 --yes")).toContain("--restore")
  expect(student.read(index)).toBe(skeletonOf(index))
})

test("start adds a skeleton in another language, and reset restores it; both save existing work", async () => {
  const file = "projects/python/the_log.py"
  student.solve("04-the-log")
  const inTypeScript = student.read(index)

  const typeScriptSaved = await student.succeeds("start 4 --language python")
  expect(typeScriptSaved).toContain(file)
  const skeleton = student.read(file)

  student.write(file, "# mine\n")
  expect(await student.succeeds("start 4 --language python")).not.toContain("--restore")
  expect(student.read(file)).toBe("# mine\n")
  expect(await student.succeeds("start 5")).toContain("projects/python/log_replication.py")

  const pythonSaved = await student.succeeds("reset 4 --yes")
  expect(student.read(file)).toBe(skeleton)
  await restore(pythonSaved)
  expect(student.read(file)).toBe("# mine\n")

  await student.succeeds("start 4 --language typescript")
  expect(student.read(index)).toBe(skeletonOf(index))
  await restore(typeScriptSaved)
  expect(student.read(index)).toBe(inTypeScript)
})
