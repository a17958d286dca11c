/** What the site's Markdown rules share. */
import type { MarkdownOptions } from "vitepress"

export type Markdown = Parameters<NonNullable<MarkdownOptions["config"]>>[0]
export type State = Parameters<Markdown["core"]["process"]>[0]
export type Token = State["tokens"][number]

/** An attribute of a token as text, since markdown-it also allows numbers. */
export const attributeOf = (token: Token | undefined, name: string): string | undefined =>
  token?.attrGet(name)?.toString()

/** A token for HTML that we have made. Unlike a document's HTML, it may have any element. */
export const ownHtml = ({ Token }: State, content: string): Token =>
  Object.assign(new Token("own_html", "", 0), { content })
