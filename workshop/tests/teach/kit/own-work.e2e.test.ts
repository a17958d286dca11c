/** A student's own tests, export and reviews in a kit. These kits have no suites, which take long to seal. */
import { mkdtempSync, realpathSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { writeFiles } from "../../../lib/files.ts"
import { documents } from "../../../pages/book/pages.ts"
import { bookSources } from "../../../pages/book/sources.ts"
import { linkProblems } from "../../docs/links.ts"
import { Repository, SharedClone, runToEnd } from "../../helpers/clone.ts"
import { Exported } from "../../helpers/exported.ts"
import { studentProjectFiles } from "../../helpers/student-work.ts"

const instructor = new SharedClone()

/** Makes a kit in which a student has done the required work. */
async function studentIn(kitOptions: string): Promise<Repository> {
  const path = mkdtempSync(join(realpathSync(tmpdir()), "workshop-kit-"))
  await instructor.expectSuccess(`kit ${path} ${kitOptions}`, "")
  writeFiles(path, studentProjectFiles())

  const student = new Repository(path)
  onTestFinished(() => student.remove())
  return student
}

test("sealed solutions run in a student's test, but are exported only after their release", async () => {
  const student = await studentIn("--without tests")
  const usesOptional = `import { expect, test } from "vitest"
    import { encode } from "#01-kv-server"
    test("encode", () => expect(encode({ type: "null" }).length).toBe(5))`
  student.write("projects/01-kv-server/resp.test.ts", usesOptional)

  const { out, err } = await runToEnd(student.startVitest("run", "projects"))
  expect(out, err).toMatch(/Tests +1 passed/)

  const exported = new Exported()
  const waiting = /release the reference solution to projects 1, 3, 9 and 10\..* project 10: .*handleAll/
  await student.expectFailure(`export ${exported.path}`, waiting)
  expect(exported.files()).toEqual([])
  expect(instructor.read("docs/teach/kit.md")).toContain("projects 1, 3, 9 and 10")

  await instructor.expectSuccess(`kit ${student.path} --with-reference 1,3,9,10`, "")
  await student.expectSuccess(`export ${exported.path}`, "from the reference solution")
  expect(exported.read("projects/10-the-system/replica.reference.ts")).toContain("export function handleAll<")
})

test("a kit without solutions does not export the stubs in their place", async () => {
  const student = await studentIn("--without tests,solutions")

  await student.expectFailure(
    `export ${new Exported().path}`,
    /waiting for your instructor.* project 3: .*parseCluster/,
  )
})

test("a release adds the project's review to the book, with no link to what the kit lacks", async () => {
  const student = await studentIn("--without tests,solutions")
  const reviewsInBook = () => [...bookSources(student.path).keys()].filter((path) => path.includes("/reviews/"))
  expect(reviewsInBook()).toEqual([])

  await instructor.expectSuccess(`kit ${student.path} --with-reference 5`, "project 5")

  expect(reviewsInBook()).toEqual(["solutions/reviews/05-log-replication.md"])
  expect(linkProblems(documents(student.path), student.path)).toEqual([])
})
