/**
 * Pins what the grader says about an import or a file that it refuses. A later layer would refuse some of these too,
 * so only the message shows that the student gets the right explanation.
 */
import { beforeAll, expect, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { logStage } from "../../../course/stages.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { bundleProject, toLoadFailure } from "../../../test-runner/bundle/bundle.ts"
import { codeSourceFor, subjectFromFiles } from "../../../test-runner/compile/code-source.ts"
import { isolateBundler } from "../../../test-runner/sandbox/isolate-bundler.ts"

beforeAll(isolateBundler)

const file = "projects/04-the-log/index.ts"
const solution = "solutions/04-the-log/index.ts"
const upToTop = `${"../".repeat(20)}${courseRoot.slice(1)}`

test.each([
  ["imports the solution", `export * from "../../${solution}"`],
  ["imports the solution by way of the top folder", `export * from "${upToTop}/${solution}"`],
  ["imports the solution by its absolute path", `export * from "${courseRoot}/${solution}"`],
  ["imports an earlier project as text", `export { default } from "#03-planning" with { type: "text" }`],
  ["imports another package", `import "commander"`],
  ["imports a forbidden module", `import "node:child_process"`],
  ["imports a missing file", `export { text } from "./secret.ts"`],
  ["has a syntax error", "export const = 1"],
  ["is in UTF-16", Buffer.from("\ufeffexport const a = 1", "utf16le")],
])("a file that %s", async (_, text) => {
  const subject = subjectFromFiles("x", logStage, new Map([[file, Buffer.from(text)]]))
  const source = codeSourceFor(subject, logStage, "mine")

  const bundled = bundleProject(logStage, source, makeTempFolder("imports"), { sourceMaps: true, isSandboxed: true })
  const failure = await bundled.then(() => expect.fail("the file was accepted"), toLoadFailure)

  expect(failure.location).toEqual({ file, line: 1 })
  expect(failure.summary.replace(upToTop, "../../ROOT").replace(courseRoot, "/ROOT")).toMatchSnapshot()
})
