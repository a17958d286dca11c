/**
 * Finds and rewrites the links in Markdown. A full parser does not say where in the text a link is, and would slow
 * down every command that reads a spec. `npm run tidy` checks that the book's renderer sees the same links.
 */

export interface MarkdownLink {
  /** The whole link, as it is written. */
  readonly source: string
  readonly label: string
  /** The URL or the path, without the anchor. It is empty for a link within the page. */
  readonly target: string
  /** Such as `#step-1`, or empty. */
  readonly anchor: string
  readonly isPicture: boolean
}

const fencedCode = /^ *(?<fence>`{3,})[^]*?^ *\k<fence>/m

/** A code span ends within its paragraph, so a stray backtick in a student's notes hides no link elsewhere. */
const codeSpan = /(?<!`)(?<backticks>`+)(?!`)(?:.|\n(?!\n))*?(?<!`)\k<backticks>(?!`)/

const escapedCharacter = /\\./

/** A label may contain pairs of brackets, as in `log[i]`, and a target pairs of parentheses. */
const bracketedLabel = /(?<mark>!?)\[(?<label>(?:[^[\]]|\[[^[\]]*\])*)\]/
const destination = /\((?<target>(?:[^\s()#]|\([^\s()]*\))*)(?<anchor>#[^\s)]*)?(?: "[^"]*")?\)/

/** Code and escapes are matched only to skip them, since `handlers[type](node)` in code is not a link. */
const skipped = [fencedCode, codeSpan, escapedCharacter].map(({ source }) => source).join("|")

const linkOrSkipped = new RegExp(`${skipped}|${bracketedLabel.source}${destination.source}`, "gm")

/** Replaces each link and picture with the text that `replace` returns for it. */
export function replaceLinks(markdown: string, replace: (link: MarkdownLink) => string): string {
  let replaced = ""
  let copied = 0

  for (const match of markdown.matchAll(linkOrSkipped)) {
    const { mark, label, target = "", anchor = "" } = match.groups ?? {}
    if (label === undefined) continue

    const [source] = match
    replaced += markdown.slice(copied, match.index)
    replaced += replace({ source, label, target, anchor, isPicture: mark === "!" })
    copied = match.index + source.length
  }

  return replaced + markdown.slice(copied)
}

/** Lists the links and pictures, including a picture that is the label of a link. */
export function linksIn(markdown: string): readonly MarkdownLink[] {
  const links: MarkdownLink[] = []
  replaceLinks(markdown, (link) => {
    links.push(link, ...linksIn(link.label))
    return link.source
  })
  return links
}

/** Replaces each link with its label. */
export const withoutLinks = (markdown: string): string => replaceLinks(markdown, ({ label }) => label)

/** Whether a link leads to another file or folder of the repository. */
export const isRelative = ({ target }: MarkdownLink): boolean => target !== "" && !/^[a-z]+:/.test(target)
