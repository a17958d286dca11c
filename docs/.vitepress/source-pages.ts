import { readFileSync, readdirSync, statSync } from "node:fs"
import { basename, dirname, extname, join, relative } from "node:path/posix"
import { root } from "../../workshop/lib/root.ts"

/**
 * Returns the page for a file that documents link to, such as a contract or a skeleton.
 * @param base  the folder that `file` is relative to
 */
export function contentOf(file: string, base = root): string {
  const path = join(base, file)
  const heading = `# ${basename(file)}\n\n\`${file}\`\n\n`

  if (statSync(path).isDirectory()) {
    const entries = readdirSync(path, { withFileTypes: true })
    return heading + entries.map((entry) => `- \`${entry.name}${entry.isDirectory() ? "/" : ""}\``).join("\n")
  }

  if (/\.(?:svg|png|jpe?g|gif)$/.test(file)) {
    const pageFolder = dirname(join("docs/source", file))
    return `${heading}![${basename(file)}](${relative(pageFolder, file)})\n`
  }

  return heading + formatCodeBlock(readFileSync(path, "utf8"), extname(file).slice(1))
}

/** The block's fence is longer than any fence in the text. */
function formatCodeBlock(text: string, language: string): string {
  const innerFences = text.match(/`{3,}/g) ?? []
  const fence = "`".repeat(Math.max(3, ...innerFences.map(({ length }) => length + 1)))
  const body = text.endsWith("\n") ? text : `${text}\n`
  return `${fence}${language}\n${body}${fence}\n`
}
