// Formats counts and lists in English. Unlike `style.ts`, this file imports nothing from Node, so pages in a browser
// can use it.

/** Formats a number with a noun, as in `1 test` or `2,000 tests`. */
export function count(n: number, noun: string): string {
  return `${n.toLocaleString("en-US")} ${noun}${n === 1 ? "" : "s"}`
}

/** A word, or something that is known by its number, such as a project. */
type Item = string | { readonly n: number }

/** It is made on first use, because that takes a while, and most processes never format a list. */
let listFormat: Intl.ListFormat | undefined

/** Joins items, as in `4`, `4 and 6` or `4, 5 and 6`. */
export function formatList(all: readonly Item[]): string {
  const words = all.map((item) => (typeof item === "string" ? item : String(item.n)))
  listFormat ??= new Intl.ListFormat("en-GB")
  return listFormat.format(words)
}

/** Joins items after a noun, as in `rule 3` or `projects 4 and 5`. */
export const formatNumbered = (noun: string, all: readonly Item[]): string =>
  `${noun}${all.length === 1 ? "" : "s"} ${formatList(all)}`
