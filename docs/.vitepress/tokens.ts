/** What the site's Markdown rules share. */
import type { MarkdownOptions } from "vitepress"

export type Markdown = Parameters<NonNullable<MarkdownOptions["config"]>>[0]
export type State = Parameters<Markdown["core"]["process"]>[0]
export type Token = State["tokens"][number]

/** Its text, and the tokens that open and close it. */
export const tokensPerParagraph = 3

/** An attribute of a token as text, since markdown-it also allows numbers. */
export const attributeOf = (token: Token | undefined, name: string): string | undefined =>
  token?.attrGet(name)?.toString()

/** A token for HTML that we have made. Unlike a document's HTML, it may have any element. */
export const ownHtml = ({ Token }: State, content: string): Token =>
  Object.assign(new Token("own_html", "", 0), { content })

/** The index just after the block that begins at `start`, such as a paragraph, a list or a fenced block. */
export function endOfBlock(tokens: readonly Token[], start: number): number {
  let depth = 0
  for (const [i, { nesting }] of tokens.slice(start).entries()) {
    depth += nesting
    if (depth === 0) return start + i + 1
  }
  return tokens.length
}

/** Puts HTML of ours around the tokens from `start` up to, but not including, `end`. */
export function surround(state: State, start: number, end: number, [before, after]: readonly [string, string]): void {
  state.tokens.splice(end, 0, ownHtml(state, `${after}\n`))
  state.tokens.splice(start, 0, ownHtml(state, `${before}\n`))
}

/** Replaces each inline token by the tokens that `replace` returns for it. */
export function replaceInline({ tokens }: State, replace: (child: Token) => Token[]): void {
  for (const token of tokens) {
    if (token.children) token.children = token.children.flatMap(replace)
  }
}
