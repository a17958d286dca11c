/** Checks that the suites keep the layout that `tests/README.md` describes, so that an id leads to its test. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { groupOf } from "../../course/required.ts"
import { folder, stages } from "../../course/stages.ts"
import { filesIn } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { testFilesOf } from "../../test-runner/bundle/bundle-suite.ts"
import { byId } from "../../test-runner/run/outcome.ts"
import { SuiteRunner } from "../../test-runner/run/suite-runner.ts"
import { scoredMutants } from "../../test-runner/bundle/scored-mutants.ts"

const read = (path: string): string => readFileSync(join(courseRoot, path), "utf8")

/** An id in a call of `test`, in a safety test, or in a table's heading. */
const writtenId = /(?<=\btest\(\s*"|\bid: "|^ +)\d+[a-z]\.\d+(?="| \[rules? )/gm

const idsIn = (path: string): readonly string[] => read(path).match(writtenId) ?? []
const ascending = (ids: readonly string[]): readonly string[] => ids.toSorted((a, b) => byId({ id: a }, { id: b }))

test("a file in tests/ is a group's tests, a helper in support/, or in verification/", () => {
  const isTest = (path: string): boolean => path.endsWith(".test.ts")
  const isInPlace = (path: string): boolean => {
    if (isTest(path)) return /^tests\/\d\d-[a-z-]+\/[a-z]-[a-z-]+(\/[a-z-]+)?\.test\.ts$/.test(path)
    return /^tests\/(\d\d-[a-z-]+\/)?(support\/.*\.ts$|verification\/)/.test(path)
  }

  expect(filesIn("tests").filter((path) => !isInPlace(path) && !path.includes("/."))).toEqual(["tests/README.md"])
})

test.for(stages)("project $n: a group has one file or folder, with its letter, and ids ascend in a file", (stage) => {
  const entryByLetter = new Map<string, string>()

  for (const path of testFilesOf(stage)) {
    const [entry = ""] = path.slice(folder("tests", stage).length + 1).split("/")
    const letter = entry.charAt(0)
    expect(entry, `the tests of group ${letter}`).toBe(entryByLetter.get(letter) ?? entry)
    entryByLetter.set(letter, entry)

    const ids = idsIn(path)
    expect([...new Set(ids.map((id) => groupOf({ id })))], path).toEqual([`${stage.n}${letter}`])
    expect(ids, path).toEqual(ascending(ids))
  }
})

test.for(stages)("project $n: every id stands literally beside its test", async (stage, { onTestFinished }) => {
  const runner = new SuiteRunner()
  onTestFinished(() => runner.close())

  const defined = (await runner.list(stage)).map(({ id }) => id)
  expect(ascending(testFilesOf(stage).flatMap(idsIn))).toEqual(defined)
})

test("project 8 scores the bugs that its catalogue describes, and 100 others", () => {
  const { catalogue, otherBugs } = scoredMutants()
  const described: readonly string[] = read("projects/08-testing/CATALOGUE.md").match(/(?<=^\| `)[\w-]+/gm) ?? []
  expect(catalogue.map(({ mutant }) => mutant.id).toSorted()).toEqual(described.toSorted())

  const others = otherBugs.map(({ mutant }) => mutant.id).filter((id) => !described.includes(id))
  expect(new Set(others).size).toBe(100)
})
