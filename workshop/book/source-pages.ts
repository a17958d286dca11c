/** Writes the pages for the files that documents link to, such as a contract or a skeleton. */
import { basename, dirname, extname, relative } from "node:path/posix"
import { sourcePage } from "./pages.ts"

const frontMatter = "---\naside: false\nprev: false\nnext: false\nsearch: false\n---\n\n"

const formatHeading = (path: string): string => `${frontMatter}# ${basename(path)}\n\n\`${path}\`\n\n`

export const formatFilePage = (path: string, text: string): string =>
  formatHeading(path) + formatCodeBlock(text, extname(path).slice(1))

export const formatFolderPage = (path: string, names: readonly string[]): string =>
  formatHeading(path) + names.map((name) => `- \`${name}\``).join("\n")

export const formatImagePage = (path: string): string =>
  `${formatHeading(path)}![${basename(path)}](${relative(dirname(sourcePage(path)), path)})\n`

/** The block's fence is longer than any fence in the text. */
function formatCodeBlock(text: string, language: string): string {
  const innerFences = text.match(/`{3,}/g) ?? []
  const fence = "`".repeat(Math.max(3, ...innerFences.map(({ length }) => length + 1)))
  const body = text.endsWith("\n") ? text : `${text}\n`
  return `${fence}${language}\n${body}${fence}\n`
}
