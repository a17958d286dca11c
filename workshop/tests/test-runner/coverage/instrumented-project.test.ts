/**
 * Tests that probes change neither what a student's code does nor its line numbers, and that they find its functions.
 */
import { runInNewContext } from "node:vm"
import { transformSync } from "esbuild"
import { expect, test } from "vitest"
import { folder, logStage, stages } from "../../../course/stages.ts"
import { readFiles, typeScriptFilesIn } from "../../../lib/files.ts"
import { subjectFromFiles } from "../../../test-runner/compile/code-source.ts"
import { instrumentProject } from "../../../test-runner/coverage/instrumented-project.ts"
import { probeName } from "../../../test-runner/suite/protocol.ts"

const file = "projects/04-the-log/index.ts"

function instrumented(text: string) {
  const { sourceRoot } = subjectFromFiles("mine", logStage, new Map([[file, text]]))
  const { texts, functions } = instrumentProject(logStage, sourceRoot)
  return { text: texts.get(file), functions }
}

/** Runs a script, and returns its last value as JSON and the probes that have run. */
function run(text: string) {
  const probes: number[] = []
  const { code } = transformSync(text, { loader: "ts" })
  const value: unknown = runInNewContext(code, { [probeName]: (probe: number) => probes.push(probe) })
  return { json: JSON.stringify(value), probes }
}

test.each([
  "const f = (a: number) => { if (a) if (a > 1) return 2; else return 1; return 0 }\n;[f(0), f(1), f(2)]",
  "function f(a: number, b: number) { if (a > b) a++\n;[a, b] = [b, a]\nreturn [a, b] }\nf(3, 1)",
  "const f = <T,>(a?: T) => ({ a: (a as number | undefined) ?? (-1 satisfies number) })\n;[f(), f(0)]",
  "const o = { n: 1, m() { return this.n } }\nconst f = (p?: typeof o) => (p && p.m()) || p?.n\n;[f(o), f()]",
  "class A { constructor(readonly n: number) {} }\nclass B extends A { #k = 2; constructor(private m: number) { super(m) } get sum() { return this.n + this.m + this.#k } }\nnew B(1).sum",
  "function f() { let n = 0; outer: for (const a of [1, 2]) for (;;) { n += a; continue outer }\ndo n++\nwhile (n < 5)\nswitch (n) { case 4: case 5: n *= 2; default: n++ } return n }\nf()",
  "function* g(a: boolean) { try { a ? yield 1 : yield 2; throw 3 } catch (e) { yield e } }\n[...g(true), ...g(false)]",
  "function f(a: boolean) { if (a) return g()\nfunction g() { return 1 }\nif (!a) {} type T = 1\nreturn 2 }\n[f(true), f(false)]",
  "const all: number[] = []\nconst add = (n: number) => all.push(n) as number\n(Array.of(1, 2)).forEach(add)\nall",
  "function f(a: boolean) { if (a) var b = 1\nfor (var i = 0; i < 2; i++) var c = i\nreturn [b, c] }\nf(true)",
])("probes do not change the result or the lines of %s", (text) => {
  const probed = instrumented(text).text ?? ""

  expect(run(probed).json).toBe(run(text).json)
  expect(run(probed).probes).not.toEqual([])
  expect(probed.split("\n")).toHaveLength(text.split("\n").length)
})

test("every file of the reference solutions still compiles with probes", () => {
  for (const stage of stages) {
    const solution = readFiles(typeScriptFilesIn(folder("solutions", stage)))
    const files = new Map([...solution].map(([path, text]) => [path.replace("solutions", "projects"), String(text)]))
    const { texts } = instrumentProject(stage, subjectFromFiles("mine", stage, files).sourceRoot)

    expect([...texts.keys()]).toEqual(expect.arrayContaining([...files.keys()]))
    for (const text of texts.values()) transformSync(text, { loader: "ts" })
  }
})

test("functions are found with their lines, and with their names in `because`", () => {
  const { functions } = instrumented(`export const feature = {
    name: "voting",
    handlers: { RequestVote: answer },
    triggers: { win: (node) => node.votes.find((vote) => isYes(vote)) },
  }
  function answer() {}
  const isYes = (vote) => vote
  function forgotten() {}`)

  expect(functions.map(({ name, location, part, isUnused }) => [name, location.line, part, isUnused])).toEqual([
    ["win", 4, "voting.win", false],
    ["answer", 6, "voting.RequestVote", false],
    ["isYes", 7, undefined, false],
    ["forgotten", 8, undefined, true],
  ])
})

test("a file with a syntax error is left to the bundler", () => {
  expect(instrumented("function f( {")).toEqual({ text: undefined, functions: [] })
})
