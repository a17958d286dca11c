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
    const names = readdirSync(path, { withFileTypes: true })
    return heading + names.map((each) => `- \`${each.name}${each.isDirectory() ? "/" : ""}\``).join("\n")
  }
  if (/\.(?:svg|png|jpe?g|gif)$/.test(file)) {
    return `${heading}![${basename(file)}](${relative(dirname(join("docs/source", file)), file)})\n`
  }
  const text = readFileSync(path, "utf8")
  const fence = "`".repeat(Math.max(3, ...[...text.matchAll(/`{3,}/g)].map(([marks]) => marks.length + 1)))
  return `${heading}${fence}${extname(file).slice(1)}\n${text.replace(/\n?$/, "\n")}${fence}\n`
}
