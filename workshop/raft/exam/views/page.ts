import { join } from "node:path"
import { root } from "../../../lib/stages.ts"
import { html, Markup } from "../../lab/markup.ts"
import { withSharedStyles } from "../../lab/page-files.ts"

/** The font is a file of its own, so it is left out. */
const styles = withSharedStyles(join(root, "workshop/raft/exam/views/exam.css")).replace(/@font-face \{[^}]*\}/, "")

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
