/** Tests the sidebars and the "Previous" and "Next" links that the book makes from its table of contents. */
import { expect, test } from "vitest"
import { neighboursOf, sidebarsOf } from "../../../docs/.vitepress/sidebar.ts"
import { parseDocument } from "../../book/markdown.ts"
import { documents } from "../../book/pages.ts"
import { plainFiles } from "../../teach/kit/contents.ts"

const book = documents()

function linksOf(path: string): readonly (string | undefined)[] {
  const { prev, next } = neighboursOf(path, book)
  return [prev, next].map((neighbour) => (neighbour ? neighbour.link : undefined))
}

test("Next never leads to hints, answers, an exercise or an optional page", () => {
  const targets = book.flatMap(({ path }) => linksOf(path))
  expect(targets.filter((link = "") => /HINTS|solutions|exercises|optional|slides\/(?!handouts)/.test(link))).toEqual(
    [],
  )
})

test.for([
  ["projects/04-the-log/README.md", "/projects/03-planning/roll-call.md", "/projects/05-log-replication/"],
  ["projects/10-the-system/README.md", "/projects/09-simulation/hunt.md", "/projects/10-the-system/cluster.md"],
  ["projects/04-the-log/HINTS.md", undefined, "/projects/04-the-log/"],
  ["solutions/reviews/04-the-log.md", "/projects/04-the-log/", "/projects/05-log-replication/"],
  ["docs/learn/after.md", "/projects/11-the-rest-of-raft/8-together.md", "/docs/learn/your-own-system.md"],
  ["docs/learn/your-own-system.md", "/docs/learn/after.md", undefined],
  ["docs/README.md", undefined, undefined],
])("the neighbours of %s are %s and %s", ([path = "", ...links]) => {
  expect(linksOf(path)).toEqual(links)
})

test("a kit's sidebar does not even name what the kit lacks", () => {
  const files = [...plainFiles({ suites: true, references: true })].filter(([path]) => path.endsWith(".md"))
  const kit = files.map(([path, text]) => parseDocument(path, String(text)))
  const withheld = /Review|answers|instructors|contributors|docs\/teach|solutions/

  expect(JSON.stringify(sidebarsOf(book))).toMatch(withheld)
  expect(JSON.stringify(sidebarsOf(kit))).toContain("Exercise: five messages")
  expect(JSON.stringify(sidebarsOf(kit))).not.toMatch(withheld)
})
