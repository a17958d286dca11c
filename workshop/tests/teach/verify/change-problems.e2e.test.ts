/**
 * Tests that `verify` rejects a planted bug or variant that cannot be used, and says what is wrong with it. The tools
 * call either one a *change*. `docs/contributing/projects.md` describes the format of the `.diff` files that define
 * them.
 */
import { join } from "node:path"
import { expect, test } from "vitest"
import { problemsIn } from "../../../teach/verify/change-problems.ts"
import { changesInDiff } from "../../../teach/verify/changes.ts"
import { SharedClone } from "../../helpers/clone.ts"
import { makeFolder } from "../../helpers/folder.ts"

/** The heading of a planted bug: its id, the rules that it breaks, its file and its description. */
const heading = "my-change [5] commitment.ts: a bug"
const declaration = "      const lastNewIndex = prevLogIndex + entries.length"

function problemsOf(lines: readonly string[]): readonly string[] {
  const diff = "bugs/06-consensus.diff"
  const folder = makeFolder({ [diff]: `${lines.join("\n")}\n` })
  return problemsIn(changesInDiff(folder, diff))
}

test.each([
  "const lastNewIndex = Math.max(prevLogIndex, structuredClone(entries).length)",
  "const lastNewIndex: NoSuchType = later(); function later() { return prevLogIndex }",
])("globals, type errors and later declarations are allowed: %s", (replacement) => {
  expect(problemsOf([heading, `-${declaration}`, `+${replacement}`])).toEqual([])
})

test.each([
  {
    what: "misspells a name",
    lines: [heading, ` ${declaration}`, '+if (!matches) throw new Eror("no")'],
    problem:
      /^bugs\/06-consensus\.diff:1: my-change breaks \S+commitment\.ts, which then uses the undefined name `Eror`$/,
  },
  {
    what: "removes a declaration that is still needed",
    lines: [heading, `-${declaration}`],
    problem: /undefined name `lastNewIndex`/,
  },
  {
    what: "uses a name from another function",
    lines: [heading, `-${declaration}`, "+const lastNewIndex = ends[0]"],
    problem: /undefined name `ends`/,
  },
  {
    what: "does not parse",
    lines: [heading, `-${declaration}`, "+const lastNewIndex = (1 +)"],
    problem: /:1: my-change .* does not parse: .* in the line: const lastNewIndex = \(1 \+\)$/,
  },
  {
    what: "omits the file in its heading",
    lines: ["my-change [5] a bug", `-${declaration}`],
    problem: /index\.ts: its lines are in commitment\.ts\. Name the file in the heading, by writing "commitment\.ts:"/,
  },
  {
    what: "names the wrong file after @@",
    lines: [heading, ` ${declaration}`, "@@ service.ts", `-${declaration}`],
    problem: /:3: my-change does not fit .* as in "@@ commitment\.ts"$/,
  },
  {
    what: "names a file that does not exist",
    lines: ["my-change [5] nowhere.ts: a bug", "-const gone = 1"],
    problem: /no such file\. Expected one of commitment\.ts, index\.ts/,
  },
  {
    what: "quotes a line that occurs several times",
    lines: [heading, "-}"],
    problem: /occur \d+ times there\. Add a line from above or below them, with a space in front$/,
  },
  {
    what: "indents a line wrongly",
    lines: [heading, `-  ${declaration}`],
    problem: /indents the line "const lastNewIndex = .*" differently/,
  },
  {
    what: "quotes a line that is gone",
    lines: [heading, "-const gone = 1"],
    problem: /does not have the line "const gone = 1"\. If you have changed that file, run npm run carry$/,
  },
])("a bug that $what is rejected", ({ lines, problem }) => {
  expect(problemsOf(lines)).toEqual([expect.stringMatching(problem)])
})

test("a bug that only adds lines is rejected", () => {
  expect(() => problemsOf([heading, "+void 0"])).toThrow(":1: my-change only adds lines")
})

const clone = new SharedClone()

test("verify rejects a planted bug with a typo, although a test fails for it", async () => {
  const lines = [heading, `-${declaration}`, "+const lastNewIndex = prevLogIdex"]
  clone.write("tests/06-consensus/verification/bugs.diff", `${lines.join("\n")}\n`)

  await clone.expectFailure(
    "verify 6 --bug my-change",
    /tests\/06-consensus\/verification\/bugs\.diff:1: my-change .* name `prevLogIdex`/,
  )
})

test("verify also reads a file that a variant puts in place of the reference solution's", async () => {
  const folder = "tests/04-the-log/verification"
  clone.write(join(folder, "variants.diff"), "my-change a variant\n<< alternatives/mine.ts\n")
  clone.write(join(folder, "alternatives/mine.ts"), "export const emptyLog = nothing\n")

  await clone.expectFailure("verify 4", /variants\.diff:1: my-change .* undefined name `nothing`/)
})
