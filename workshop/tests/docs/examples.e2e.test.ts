import { describe, expect, test } from "vitest"
import { documents } from "../../../docs/.vitepress/pages.ts"
import { stages } from "../../course/stages.ts"
import { findBug } from "../../raft/link/changed-rafts.ts"
import { applyEdits } from "../../suite/mutants.ts"
import { SharedClone } from "../helpers/clone.ts"
import { examplesIn, run } from "./examples.ts"
import { fits, refreshed, rewrite } from "./rewrite.ts"

const clone = new SharedClone()
const examples = documents(clone.path).flatMap(examplesIn)

function cloneWith(id: string): SharedClone {
  const learner = new SharedClone()
  const { stage, bug } = findBug(id)
  for (const { name } of stages.slice(2, 7)) learner.solve(name)

  for (const edit of bug.edit) {
    const path = `projects/${stage.name}/${edit.file ?? "index.ts"}`
    learner.write(path, applyEdits(learner.read(path), [edit], path))
  }

  return learner
}

/** Each command runs once, even if several documents show it. */
const results = new Map<string, ReturnType<typeof run>>()

// `maxConcurrency` in the configuration sets how many run at a time.
describe.concurrent("blocks marked <!-- run --> show the actual output (to update them: npm run examples)", () => {
  for (const example of examples) {
    const { location, command, prints, bug } = example
    const { path } = bug === undefined ? clone : cloneWith(bug)
    test(location, async () => {
      const result = results.get(path + command) ?? run(command, path)
      results.set(path + command, result)
      const { code, printed } = await result

      expect(code, printed).toBe(example.code)

      if (prints === "" || fits(prints, printed)) return
      if (process.env.npm_lifecycle_event === "examples") rewrite(example, printed)
      else expect.fail(`The page shows:${prints}\n\nIt should show:\n${refreshed(prints, printed)}`)
    })
  }
})

test.each([
  ["…\n3 checks pass\n…", "a\n4 checks pass\nb", "…\n4 checks pass\n…"],
  ["a …\nb\n…\nthe end", "a 1\nnew\nb\nc\nthe very end", "a …\nnew\nb\n…\nthe very end"],
  ["a", "b\nc", "b\nc"],
])("%j is rewritten for %j, and keeps its omissions", (shown, printed, expected) => {
  expect(refreshed(shown, printed)).toBe(expected)
})

test.each([
  ["a\n…\nin 2 s", "a\nb\n\nc\nin 7.5 s", true],
  ["a …\n…\n", "a 1", true],
  ["a", "a\nb", false],
  ["a\n…\nc", "a\nb", false],
])("the document shows %j and the command prints %j", (shown, printed, matches) => {
  expect(fits(shown, printed)).toBe(matches)
})
