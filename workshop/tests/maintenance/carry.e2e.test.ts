/** Tests `npm run carry`, which updates the planted bugs and variants after a solution has changed. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { format, resolveConfig } from "prettier"
import { expect, test } from "vitest"
import { writeFiles } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { carry } from "../../maintenance/carry/carry.ts"
import { findBug } from "../../raft/loader/changed-rafts.ts"
import { allChanges, changesInDiff } from "../../teach/verify/changes.ts"
import { applyEdits } from "../../test-runner/suite/mutants.ts"
import { SharedClone } from "../helpers/clone.ts"
import { makeFolder } from "../helpers/folder.ts"
import { studentFile } from "../helpers/student-work.ts"

const election = "solutions/07-leader-election/index.ts"
const read = (sourceRoot: string, path: string): string => readFileSync(join(sourceRoot, path), "utf8")

/** A student's project 7 takes the place of the solution, whose text may change. Its variable `free` gets renamed. */
const original = studentFile("projects/07-leader-election/index.ts")
const variable = /\bfree\b/g

/** These bugs declare the variable, use it in a line of their own, and quote a line that uses it. */
const bugs = `vote-twice [14] a
-      const free = node.votedFor === null || node.votedFor === req.from
+      const free = true
any-log [16] b
-      const voteGranted = free && logIsOk(node, req)
+      const voteGranted = free
silent [15] c
-      if (!voteGranted) return { effects: [reply] }
+      if (!voteGranted) return { effects: free ? [reply] : [] }
`

/** Maps the id of each planted bug or variant to the text that it makes of `path`. */
function editedTexts(sourceRoot: string, path: string): ReadonlyMap<string, string> {
  const texts = new Map<string, string>()

  for (const { id, edits } of allChanges(sourceRoot)) {
    const editsOfFile = edits.get(path)
    if (editsOfFile) texts.set(id, applyEdits(read(sourceRoot, path), editsOfFile, path))
  }

  return texts
}

async function prettify(text: string): Promise<string> {
  const config = await resolveConfig(join(courseRoot, election))
  return await format(text, { ...config, parser: "babel-ts" })
}

test("planted bugs follow a rename, also when Prettier then breaks lines", async () => {
  const diff = "tests/07-leader-election/verification/bugs.diff"
  const solution = await prettify(original)
  const sourceRoot = makeFolder({ [election]: solution, [diff]: bugs })
  const before = editedTexts(sourceRoot, election)

  const rename = (text: string): string =>
    text.replace(variable, "aNameThatIsSoLongThatPrettierHasToBreakTheLinesThatUseIt")
  writeFileSync(join(sourceRoot, election), await prettify(rename(solution)))
  expect(() => editedTexts(sourceRoot, election)).toThrow(/bugs\.diff:\d+: [\w-]+ /)

  const { rewritten, conflicts } = await carry(sourceRoot, () => solution)
  expect(conflicts).toEqual([])
  expect(rewritten.length).toBe(3)

  const after = editedTexts(sourceRoot, election)
  expect([...after.keys()]).toEqual([...before.keys()])
  for (const { id } of rewritten) {
    const carried = await prettify(after.get(id) ?? "")
    const expected = await prettify(rename(before.get(id) ?? ""))
    expect(carried).toBe(expected)
  }

  const secondRun = await carry(sourceRoot, () => solution)
  expect(secondRun).toEqual({ rewritten: [], conflicts: [] })
})

test("changes in one line are merged by words, and what cannot be merged is listed and left alone", async () => {
  const sourceRoot = makeFolder()
  const path = "solutions/04-the-log/index.ts"
  const diff = "tests/04-the-log/verification/bugs.diff"
  const before = "const spare = 0\nconst limit = 5\nexport const fits = (n: number) => n <= limit && n > 0\n"

  const conflicting =
    "other-limit [1] b\n-const limit = 5\n+const limit = 6\nuses-spare [1] c\n const limit = 5\n+void spare\n"

  const line = (ending: string): string => `export const fits = (n: number) => n ${ending}\n`
  writeFiles(sourceRoot, [
    [path, `const limit = 50\n${line("<= limit && n > 1")}`],
    [diff, `strict [1] a\n# why\n-${line("<= limit && n > 0")}+${line("< limit && n > 0")}${conflicting}`],
  ])

  const { conflicts } = await carry(sourceRoot, () => before)

  expect(conflicts.map(({ change, problem }) => `${change.id} ${problem}`)).toEqual([
    expect.stringMatching(/^other-limit [^`]*$/),
    expect.stringMatching(/^uses-spare .*`spare`/),
  ])
  expect(read(sourceRoot, diff)).toBe(
    `strict [1] a\n# why\n-${line("<= limit && n > 1")}+${line("< limit && n > 1")}${conflicting}`,
  )
})

test("a first step still fits after a rule has been added to the stub that it replaces", async () => {
  const stub = (rules: string): string => `  return notImplemented("lastTerm", "4, ${rules}")\n`
  const skeleton = (rules: string): string => `export function lastTerm() {\n${stub(rules)}}\n`
  const firstStep = (rules: string): string => `4a.1 a\n-${stub(rules)}+  return 0\n`

  const diff = "tests/verification/first-steps.diff"
  const sourceRoot = makeFolder({
    "projects/04-the-log/index.ts": skeleton("rules 1 and 19"),
    [diff]: firstStep("rule 1"),
  })

  const { conflicts } = await carry(sourceRoot, () => skeleton("rule 1"))

  expect(conflicts).toEqual([])
  expect(read(sourceRoot, diff)).toBe(firstStep("rules 1 and 19"))
})

test("an instructor's own bugs are carried too, from any folder", async () => {
  const sourceRoot = makeFolder({ "solutions/06-consensus/index.ts": "const max = 5\n" })
  const diff = "bugs/06-consensus.diff"
  const privateFolder = makeFolder({ [diff]: "own [1] a\n-const limit = 5\n+const limit = 6\n" })

  await carry(sourceRoot, () => "const limit = 5\n", changesInDiff(sourceRoot, join(privateFolder, diff)))

  expect(read(privateFolder, diff)).toBe("own [1] a\n-const max = 5\n+const max = 6\n")
})

test("a hunk that has only context lines is kept, and is a conflict if those lines have changed", async () => {
  const sourceRoot = makeFolder()
  const diff = "tests/04-the-log/verification/variants.diff"
  const variant = (id: string, name: string, context: string): string =>
    `${id} a\n-const ${name} = 5\n+const ${name} = 6\n@@ index.ts\n ${context}\n`

  const outdated = variant("outdated", "limit", "const last = 1")
  writeFiles(sourceRoot, [
    ["solutions/04-the-log/index.ts", "const max = 5\nconst spare = 0\nconst last = 2\n"],
    [diff, variant("kept", "limit", "const spare = 0") + outdated],
  ])

  const { conflicts } = await carry(sourceRoot, () => "const limit = 5\nconst spare = 0\nconst last = 1\n")

  expect(conflicts).toMatchObject([{ change: { id: "outdated" } }])
  expect(read(sourceRoot, diff)).toBe(variant("kept", "max", "const spare = 0") + outdated)
})

const clone = new SharedClone()

test("a stale bug is reported with its file and line, and not as the student's fault", async () => {
  const [edit = expect.fail()] = findBug("vote-twice").bug.edits
  clone.write(election, clone.read(election).replace(edit.find, edit.find.replace("\n", " // tidied\n")))
  const named = /tests\/07-leader-election\/verification\/bugs\.diff:\d+: vote-twice .* solutions\/07/

  expect(await clone.expectFailure("verify 7", named)).toMatch(/npm\s+run\s+carry/)
  expect(await clone.expectUsageError("search --bug vote-twice", named)).not.toContain("projects/07")
})
