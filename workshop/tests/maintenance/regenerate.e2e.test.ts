/** Tests `npm run regenerate`, which takes minutes. */
import { spawn } from "node:child_process"
import { expect, test } from "vitest"
import { parseRecord, recordPath } from "../../course/skeletons.ts"
import { readTexts } from "../../lib/files.ts"
import { childEnvironment, Clone, runToEnd } from "../helpers/clone.ts"

const clone = new Clone("regenerate") // Vite cannot run in a folder with the default name, which has a "#"

const spec = "projects/06-consensus/README.md"

/** A file of each generated kind, and a piece of it whose loss makes it out of date. */
const generated = new Map([
  ["docs/assets/pictures/comes-back.svg", /<text/],
  [spec, /(?<=<!-- run.*\n+```console\n\$ .*\n(?:…\n)?.* )\w+/],
  ["tests/02-traffic-light/verification/caught-by.json", /^ {2}".*\n/m],
  ["workshop/tests/course/__snapshots__/screens.test.ts.snap", /(?<= = `\s*").../],
])

const oneHour = 3_600_000

test("one run rewrites every kind of file, and lists them", { tags: "weekly", timeout: oneHour }, async () => {
  const paths = [...generated.keys()]
  const upToDate = readTexts(paths, clone.path)
  for (const [path, piece] of generated) clone.edit(path, piece, "")

  const options = { cwd: clone.path, env: childEnvironment(), shell: true }
  const { code, out, err } = await runToEnd(spawn("npm run regenerate", options))

  expect(code, out + err).toBe(0)
  expect(out).toContain(`changed:\n  ${paths.join("\n  ")}\n`)
  expect(readTexts(paths, clone.path)).toEqual(upToDate)
  expect(parseRecord(clone.read(recordPath))).toContainEqual({ path: spec, text: upToDate.get(spec) })
})
