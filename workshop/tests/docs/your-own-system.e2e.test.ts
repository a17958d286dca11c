/** Follows "Testing a system of your own". */
import { expect, onTestFinished, test } from "vitest"
import { parseDocument } from "../../book/markdown.ts"
import { Clone } from "../helpers/clone.ts"
import { examplesIn, runExample } from "./examples.ts"
import { expectAsShown } from "./rewrite.ts"

const page = "docs/learn/your-own-system.md"
const folder = "docs/examples/checkout"
const checkout = `${folder}/checkout.ts`

const reader = new Clone("checkout") // Vite cannot run in a folder with the default name, which has a "#"

const readPage = () => parseDocument(page, reader.read(page))

/** The lines of each block that has this comment above it. */
function blocksMarked(marker: string): readonly (readonly string[])[] {
  return readPage()
    .fences.filter(({ comment }) => comment === marker)
    .map(({ lines }) => lines.map(({ text }) => text))
}

const withoutIndentation = (text: string): string => text.replace(/^ +/gm, "").trim()

test.each(["checkout.ts", "checkout.test.ts"])("the page quotes %s, which imports nothing of the course", (file) => {
  const source = reader.read(`${folder}/${file}`)
  const passages = blocksMarked(`from ${file}`).flatMap((lines) => lines.join("\n").split("// …"))

  expect(passages).not.toEqual([])
  for (const passage of passages) expect(withoutIndentation(source)).toContain(withoutIndentation(passage))
  expect(source).not.toMatch(/from "(#|\.\.)/)
})

test("the example fails as the page shows", async () => {
  const [example = expect.fail("the page's command has lost its marker")] = examplesIn(readPage())

  await expectAsShown(example, runExample(example.command, reader.path))
})

test("the two tempting fixes fail with the seeds that the page names, and its own fix passes", async () => {
  const original = reader.read(checkout)
  onTestFinished(() => reader.write(checkout, original))
  const runWith = (find: string | RegExp, replace: string) => {
    reader.write(checkout, original.replace(find, replace))
    return runExample(`npx vitest run --root ${folder}`, reader.path)
  }

  const longerTimeout = await runWith("1_000", "30_000")
  const markedFirst = await runWith(/(await services\.charge.*)\n(.*markPaid.*)/, "$2\n$1")
  const failingSeeds = [longerTimeout, markedFirst].map(({ printed }) => /seed \d+/.exec(printed)?.[0])
  expect(failingSeeds).toEqual(reader.read(page).match(/seed \d+(?= fails)/g))

  const [removed = "", added = ""] = blocksMarked("change checkout.ts").flat()
  const fixed = await runWith(removed.slice(1), added.slice(1))
  expect(fixed.code, fixed.printed).toBe(0)
})
