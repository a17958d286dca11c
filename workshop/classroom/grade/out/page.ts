/** The frame of the instructor's pages, which have the book's font and colours. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { root } from "../../../lib/root.ts"
import { formatDocument, html, Markup } from "../../../web/markup.ts"
import { courseTitle } from "../../../web/navigation.ts"
import { standaloneStyles } from "../../../web/page-files.ts"
import type { TestRecord } from "../run/test-records.ts"
import { rulesBrokenIn } from "./causes.ts"
import { formatRules } from "./safety.ts"

export function pageStyles(): string {
  return standaloneStyles() + readFileSync(join(root, "workshop/classroom/grade/out/report.css"), "utf8")
}

interface PageOptions {
  /** Whether the page reloads itself, so that it can stay open during `--watch`. */
  readonly isLive?: boolean
  /** A file with `pageStyles`. By default they are in the page, which can then be sent as it is. */
  readonly stylesheet?: string
  /** The links in the header. */
  readonly links?: Markup
}

export function formatPage(
  title: string,
  body: Markup,
  { isLive = false, stylesheet, links }: PageOptions = {},
): string {
  const refresh = isLive && html`<meta http-equiv="refresh" content="10" />`
  const styles =
    stylesheet === undefined
      ? new Markup(`<style>${pageStyles()}</style>`)
      : html`<link rel="stylesheet" href="${stylesheet}" />`

  const page = html`<header><b>${courseTitle}</b>${links && html`<nav>${links}</nav>`}</header>
    <main>
      <h1>${title}</h1>
      ${body}
    </main>`
  return formatDocument(`${title} · ${courseTitle}`, html`${refresh}${styles}`, page)
}

/** Shows a failed test in one line: its id, its title, the rules that were broken, and what kind of test it is. */
export function testView(test: TestRecord): Markup {
  const rules = rulesBrokenIn(test)

  return html`<b>${test.id}</b> ${proseView(test.title)}
    ${rules.length > 0 && html`<span class="soft">(${formatRules(rules)})</span>`}
    ${test.unsafe && html`<span class="tag unsafe">unsafe</span>`}
    ${test.isPrivate && html`<span class="tag">private</span>`}
    ${test.isOptional && html`<span class="tag">optional</span>`}`
}

/** Shows a test's title or a rule, in which backticks mark code and asterisks mark emphasis. */
export function proseView(text: string): Markup {
  const parts = text
    .split(/`([^`]+)`/)
    .map((part, i) => (i % 2 === 1 ? html`<code>${part}</code>` : withoutMarkup(part)))
  return html`${parts}`
}

const withoutMarkup = (text: string): string => text.replaceAll("**", "").replace(/\[([^\]]+)\]\([^)]+\)/g, "$1")
