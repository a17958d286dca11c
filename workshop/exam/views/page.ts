import { join } from "node:path"
import { root } from "../../lib/root.ts"
import { html, Markup } from "../../web/markup.ts"
import { withSharedStyles } from "../../web/page-files.ts"

/** The font is a file of its own, so it is left out. */
const styles = withSharedStyles(join(root, "workshop/exam/views/exam.css")).replace(/@font-face \{[^}]*\}/, "")

/** Formats a page that needs no script and no other file, so that it can be printed or sent as it is. */
export function formatExamPage(title: string, body: Markup | readonly Markup[]): string {
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <link rel="icon" href="data:," />
        <title>${title}</title>
        ${new Markup(`<style>${styles}</style>`)}
      </head>
      <body>
        <main>${body}</main>
      </body>
    </html>`.text
}
