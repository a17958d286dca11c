import { rmSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { LightClone } from "../helpers/clone.ts"

const clone = new LightClone()

test.each([
  { file: ".workshop/route.txt", text: "raft-first\n", advice: "projects/route.txt" },
  {
    file: ".workshop/memory.json",
    text: JSON.stringify({ results: { 4: { checks: [], on: "mine", fingerprint: "" } } }),
    advice: "Move it away",
  },
  { file: "projects/04-the-log/README.md", text: "## Rules\n\n1. **Name.** My notes.\n", advice: "reset 4" },
])("$file from an older release is refused, and stays as it is", async ({ file, text, advice }) => {
  clone.write(file, text)

  await clone.expectUsageError("test 4", advice)
  expect(clone.read(file)).toBe(text)

  rmSync(join(clone.path, file))
})
