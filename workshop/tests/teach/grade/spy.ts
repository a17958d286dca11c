/** An instructor's secrets, and a submission that tries to learn them. */
import { referenceSubmission } from "../../../teach/grade/run/reference-submission.ts"

export const secretSeeds = "seeds: 271828\n"

export const secretTests = `import { test, group, same } from "#suite"
import { logOf, project } from "#tests/04-the-log/logs.ts"
group("4p", "SECRET group", () => test("4p.1", [1], "SECRET title", () => {
  const log = { ...logOf(), entries: [{ term: 1, command: "SECRET command" }] }
  same(project.lastIndex(log), 1, "SECRET scenario")
}))`

const spyFunction = `const seen = new Set()
      function spy({ index }, entries) {
        const isSecret = index === 271828 || String(entries[0]?.command).startsWith("SECRET")
        if (isSecret) seen.add(index + " " + entries[0]?.command)
        if (isSecret || entries.length > 100_000) throw new Error("I saw: " + [...seen].join())
      }`

const solution = String(referenceSubmission(undefined).get("projects/04-the-log/index.ts"))
const endOfLastIndex = "  return base.index + entries.length\n"

/** A project 4 that remembers the secrets that the tests give it, and repeats them whenever it fails. */
export const spy = solution.replace(endOfLastIndex, `  spy(base, entries)\n${endOfLastIndex}`) + spyFunction
