import { expect, test } from "vitest"
import { linksIn, withoutLinks } from "../../../lib/text/markdown-links.ts"

test.each([
  ["See [the log](log.md#rules).", "See the log."],
  ['[`log[i]`](log.md) and [more](more.md "A title")', "`log[i]` and more"],
  ["[Raft](https://en.wikipedia.org/wiki/Raft_(algorithm)) (2014)", "Raft (2014)"],
  ["`handlers[type](node)` is [code](a.md)", "`handlers[type](node)` is code"],
  ["```ts\nf[`a`](b)\n```\n[c](d)", "```ts\nf[`a`](b)\n```\nc"],
  ["\\[not](a-link)", "\\[not](a-link)"],
  ["A stray `\n\n[b](b.md) and `c`", "A stray `\n\nb and `c`"],
])("without its links, %j is %j", (markdown, text) => {
  expect(withoutLinks(markdown)).toBe(text)
})

test("a picture can be the label of a link", () => {
  expect(linksIn("[![The lab](lab.png)](lab.md#top)")).toMatchObject([
    { target: "lab.md", anchor: "#top", isPicture: false },
    { target: "lab.png", anchor: "", isPicture: true, label: "The lab" },
  ])
})
