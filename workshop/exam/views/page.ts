import { readFileSync } from "node:fs"
import { join } from "node:path"
import { root } from "../../lib/root.ts"
import { html, Markup, formatDocument } from "../../web/markup.ts"
import { sharedStyles } from "../../web/page-files.ts"

const styles = sharedStyles() + readFileSync(join(root, "workshop/exam/views/exam.css"), "utf8")

/**
 * Formats a page that needs no script and no other file, so that it can be printed or sent as it is.
 * @param hasFont  whether `fontFiles` are served beside it
 */
export function formatExamPage(title: string, body: Markup | readonly Markup[], { hasFont = false } = {}): string {
  const used = hasFont ? styles : styles.replace(/@font-face \{[^}]*\}/, "")
  return formatDocument(title, new Markup(`<style>${used}</style>`), html`<main>${body}</main>`)
}
