/** A kit without suites has no ready-made bundles of `solutions/tools/`, and must build them from its solutions. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, test } from "vitest"
import { Repository, SharedClone } from "../../helpers/clone.ts"

const instructor = new SharedClone()
const scratch = mkdtempSync(join(tmpdir(), "workshop-kits-"))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

test.each([
  ["sealed", "--without tests"],
  ["released", "--without tests,solutions --with-reference 3-9"],
])("the fuzzer and the hunts load from %s solutions", async (name, options) => {
  const path = join(scratch, name)
  await instructor.expectSuccess(`kit ${path} ${options}`, "")

  const student = new Repository(path)
  await student.expectSuccess("simulate --subject reference --faults nemesis", "nemesis")
})
