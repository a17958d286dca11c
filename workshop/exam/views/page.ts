/** The HTML page around an exam paper, an answer key or a practice paper. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { root } from "../../lib/root.ts"
import { html, Markup, formatDocument } from "../../web/markup.ts"
import { standaloneStyles } from "../../web/page-files.ts"

const styles = standaloneStyles() + readFileSync(join(root, "workshop/exam/views/exam.css"), "utf8")

/** Formats a page that needs no script and no other file, so that it can be printed or sent as it is. */
export function formatExamPage(title: string, body: Markup | readonly Markup[]): string {
  return formatDocument(title, new Markup(`<style>${styles}</style>`), html`<main>${body}</main>`)
}
