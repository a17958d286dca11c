/** Finds the documents, the targets of their links, and the names of their pages. */
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path/posix"
import { unescape } from "node:querystring"
import { filesIn } from "../lib/files.ts"
import { courseRoot } from "../lib/roots.ts"
import { parseDocument, type Document } from "./markdown.ts"

/**
 * The folder of the book's generated pages, which show files that are not Markdown documents, such as a project's
 * contract.
 */
const sourceFolder = "docs/source/"

/** The page about the editor in the browser. A book that has this page links to the editor, and a kit's has neither. */
export const editorGuide = "docs/learn/browser.md"

/** Returns the repository's Markdown documents. */
export function documents(base = courseRoot): readonly Document[] {
  const inFolders = ["docs", "projects", "solutions"].flatMap((folder) => filesIn(folder, base))

  return [...readdirSync(base).toSorted(), ...inFolders]
    .filter((path) => path.endsWith(".md") && !path.startsWith(sourceFolder))
    .map((path) => parseDocument(path, readFileSync(join(base, path), "utf8")))
}

/** The target of a link within the repository. */
interface Target {
  /** Relative to the repository root, with no trailing slash. The root itself is `.`. */
  readonly path: string
  /** Without the `#`; empty if there is none. */
  readonly anchor: string
}

/**
 * Resolves a link in the document `from`.
 * @returns `undefined` for an external URL, which is not checked
 */
export function targetOf(from: string, link: string): Target | undefined {
  const hasSchemeOrHost = /^(?:[a-z][a-z0-9+.-]*:|\/\/)/i.test(link)
  if (hasSchemeOrHost) return undefined

  const [file = "", anchor = ""] = link.split("#")
  const path = file === "" ? from : join(from, "..", unescape(file)).replace(/\/$/, "")
  return { path, anchor: unescape(anchor) }
}

/**
 * Returns the path of the generated Markdown page that shows a source file. A source's own `.md` or `.html` becomes
 * `-md` or `-html`, because VitePress would mishandle a name such as `PLAN.md.md`.
 */
export const sourcePage = (path: string): string => `${sourceFolder}${path.replace(/\.(md|html)$/, "-$1")}.md`

/** The file that shows the same as a screenshot, but in the dark theme. Not every image has one. */
export const darkVersionOf = (image: string): string => image.replace(/\.\w+$/, "-dark$&")

/** Maps a README to its folder's index page. */
export const rewrite = (page: string): string => page.replace(/(^|\/)README\.md$/, "$1index.md")

/**
 * Returns the Markdown name of the page that shows a file or folder, if there is one.
 * @param sources  the paths of the files that the book is built from
 */
export function pageOf(path: string, sources: readonly string[]): string | undefined {
  const possiblePages = [sourcePage(path), join(path, "README.md"), path]
  const page = possiblePages.find((possible) => sources.includes(possible))
  return page === undefined ? undefined : rewrite(page)
}

export const pathToRoot = (from: string): string => "../".repeat(from.split("/").length - 1)
