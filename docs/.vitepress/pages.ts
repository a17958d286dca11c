import { existsSync, readdirSync } from "node:fs"
import { join } from "node:path/posix"
import { filesIn } from "../../workshop/lib/files.ts"
import { root } from "../../workshop/lib/stages.ts"
import { readDocument, type Document } from "./markdown.ts"

/** The folders with the site's own files, which are not documents. */
const siteFolders = ["docs/.vitepress/", "docs/source/"]

/** The repository's Markdown files that people read, as paths relative to its root. */
export function documentPaths(base = root): readonly string[] {
  const top = readdirSync(base, { withFileTypes: true }).filter((entry) => entry.isFile())
  return [...top.map(({ name }) => name).toSorted(), ...filesIn("docs", base), ...filesIn("projects", base)].filter(
    (path) => path.endsWith(".md") && !siteFolders.some((folder) => path.startsWith(folder)),
  )
}

export function documents(base = root): readonly Document[] {
  return documentPaths(base).map((path) => readDocument(base, path))
}

/** The target of a link within the repository. */
export interface Target {
  /** Relative to the root, which is `.`. Never ends in a slash. */
  readonly path: string
  /** Without the `#`; empty if there is none. */
  readonly anchor: string
}

/** @returns `undefined` for a web address, which is not checked */
export function targetOf(from: string, link: string): Target | undefined {
  if (/^(?:[a-z][a-z0-9+.-]*:|\/\/)/i.test(link)) return undefined
  const [file = "", anchor = ""] = link.split("#")
  const path = file === "" ? from : join(from, "..", decodeURIComponent(file)).replace(/\/$/, "")
  return { path, anchor: decodeURIComponent(anchor) }
}

/** The document for a path: the file itself, or a folder's README. */
export function documentFor(path: string, all: readonly string[]): string | undefined {
  return [path, join(path, "README.md")].find((each) => all.includes(each))
}

/** The files and folders that documents link to, except for documents. */
export function linkedSources(base = root): readonly string[] {
  const all = documentPaths(base)
  const targets = documents(base).flatMap(({ path, links }) =>
    links.flatMap(({ text }) => targetOf(path, text)?.path ?? []),
  )
  const isSource = (path: string): boolean => !path.startsWith("..") && existsSync(join(base, path))
  return [...new Set(targets)].filter((path) => !documentFor(path, all) && isSource(path)).toSorted()
}
