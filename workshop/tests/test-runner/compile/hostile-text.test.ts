/** The grader parses a submission in its own process, so no text may overflow its stack or fill its memory. */
import { expect, test } from "vitest"
import { LimitedParser } from "../../../lib/limited-parser.ts"
import { codeOf, parseOutline } from "../../../test-runner/compile/outline.ts"

const options = { ecmaVersion: "latest" } as const

const nested = (opener: string, closer: string, levels: number): string =>
  `${opener.repeat(levels)}a${closer.repeat(levels)}`

test.each([
  ["`${", "}`"],
  ["[", "]"],
  ["!", ""],
  ["new ", ""],
  ["a + ", ""],
  ["() => {", "}"],
  ["if (a) a; else ", ""],
])("the parser accepts 100 levels of %s, and stops at its own limit before the stack's", (opener, closer) => {
  expect(() => LimitedParser.parse(nested(opener, closer, 10_000), options)).toThrow("nested too deeply")
  expect(() => LimitedParser.parse(nested(opener, closer, 100), options)).not.toThrow()
})

test("the tokenizer has the same limit, since it parses regular expressions", () => {
  expect(() => [...LimitedParser.tokenizer(`/${nested("(", ")", 10_000)}/`, options)]).toThrow("nested too deeply")
})

test("a statement that mentions many variables is part of the code of each, but is stored only once", async () => {
  const names = Array.from({ length: 1000 }, (_, i) => `v${i}`)
  const outline = await parseOutline(`export var ${names.join()}; register(${names.join()}, notImplemented("f", "4"))`)

  const uses = [...(outline?.declarations.values() ?? [])].flatMap((declaration) => [...declaration.uses])
  expect(uses.length).toBeLessThan(5 * names.length)
  expect(codeOf(outline, "v7").flatMap(({ stubs }) => stubs)).toEqual([{ label: "f", where: "4" }])
})
