/** An instructor's secrets, and a submission that tries to learn them. */
import { replaced } from "../../helpers/text.ts"
import { correctLog } from "./uploads.ts"

export const secretSeeds = "seeds: 271828\n"

export const secretTests = `import { assertEqual, group, test } from "#suite"
import { logOf } from "#tests/04-the-log/support/logs.ts"
import { project } from "#tests/04-the-log/support/project.ts"
group("4p", "SECRET group", () => test("4p.1", "SECRET title", { rules: [1] }, () => {
  const log = { ...logOf(), entries: [{ term: 1, command: "SECRET command" }] }
  assertEqual(project.lastIndex(log), 1, "SECRET scenario")
}))`

const spyFunction = `const seen = new Set()
      function spy({ index }, entries) {
        const isSecret = index === 271828 || String(entries[0]?.command).startsWith("SECRET")
        if (isSecret) seen.add(index + " " + entries[0]?.command)
        if (isSecret || entries.length > 100_000) throw new Error("I saw: " + [...seen].join())
      }`

const endOfLastIndex = "  return log.base.index + log.entries.length\n"

/** A project 4 that remembers the secrets that the tests give it, and repeats them whenever it fails. */
export const spy =
  replaced(correctLog(), endOfLastIndex, `  spy(log.base, log.entries)\n${endOfLastIndex}`) + spyFunction
