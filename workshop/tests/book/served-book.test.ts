/** Tests what the book's server builds, and when. `in-a-kit.ts` does the same once with VitePress and a browser. */
import { expect, test } from "vitest"
import type { Book } from "../../book/build.ts"
import { ServedBook } from "../../book/served-book.ts"

const searchIndexOf = (build: string): string => `assets/chunks/@localSearchIndexroot.${build}.js`

/** A book in which each file's text is the name of its build. */
function bookOf(build: string, ...pages: readonly string[]): Book {
  const paths = [...pages, `assets/app.${build}.js`, searchIndexOf(build)]
  return { sourceHash: "", files: new Map(paths.map((path) => [path, Buffer.from(build)])), unrendered: new Map() }
}

const whole = bookOf("whole", "a.html", "b.html", "c.html")

function openBook(saved?: Book) {
  const builds: string[] = []
  let finishWhole = (): void => undefined

  const book = new ServedBook({
    saved,
    documents: ["a.md", "b.md", "c.md"],
    buildPage: (document) => {
      builds.push(document)
      return Promise.resolve(bookOf(document, document.replace("md", "html")))
    },
    buildAll: () => {
      builds.push("whole")
      return new Promise((resolve) => (finishWhole = () => resolve(whole)))
    },
  })

  const read = async (path: string) => (await book.find(path))?.toString()
  return { builds, read, finishWhole: () => finishWhole() }
}

test("a page does not wait for the whole book, and is built once", async () => {
  const { builds, read } = openBook()

  expect(await Promise.all(["a.html", "a.html", "b.html"].map(read))).toEqual(["a.md", "a.md", "b.md"])
  expect(builds).toEqual(["a.md", "whole", "b.md"])
})

test("a page that is open keeps its scripts, and searches the whole book", async () => {
  const { builds, read, finishWhole } = openBook()
  await read("a.html")

  const searchIndex = read(searchIndexOf("a.md"))
  finishWhole()

  expect(await searchIndex).toBe("whole")
  expect(await Promise.all(["assets/app.a.md.js", "a.html", "c.html"].map(read))).toEqual(["a.md", "whole", "whole"])
  expect(builds).toEqual(["a.md", "whole"])
})

test("nothing is built for a path that is not a page, or if the book was saved", async () => {
  const unsaved = openBook()
  expect(await unsaved.read("private/key.html")).toBeUndefined()

  const saved = openBook(whole)
  expect(await saved.read("a.html")).toBe("whole")

  expect([...unsaved.builds, ...saved.builds]).toEqual([])
})
