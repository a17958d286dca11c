/** Finds the documents that make up the site, and the files that they link to. */
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path/posix"
import { filesIn } from "../../workshop/lib/files.ts"
import { root } from "../../workshop/lib/root.ts"
import { parseDocument, type Document } from "./markdown.ts"

/** Folders that contain the site's own files rather than documents. */
const siteFolders = ["docs/.vitepress/", "docs/source/"]

/** Returns the repository's Markdown documents. */
export function documents(base = root): readonly Document[] {
  return [...readdirSync(base).toSorted(), ...filesIn("docs", base), ...filesIn("projects", base)]
    .filter((path) => path.endsWith(".md") && !siteFolders.some((folder) => path.startsWith(folder)))
    .map((path) => parseDocument(path, readFileSync(join(base, path), "utf8")))
}

/** The target of a link within the repository. */
export interface Target {
  /** Relative to the repository root, with no trailing slash. The root itself is `.`. */
  readonly path: string
  /** Without the `#`; empty if there is none. */
  readonly anchor: string
}

/** @returns `undefined` for an external URL, which is not checked */
export function targetOf(from: string, link: string): Target | undefined {
  const hasSchemeOrHost = /^(?:[a-z][a-z0-9+.-]*:|\/\/)/i.test(link)
  if (hasSchemeOrHost) return undefined

  const [file = "", anchor = ""] = link.split("#")
  const path = file === "" ? from : join(from, "..", decodeURIComponent(file)).replace(/\/$/, "")
  return { path, anchor: decodeURIComponent(anchor) }
}

/** Returns the document at `path`, or its README if `path` is a folder. */
export function documentFor(path: string, all: readonly Document[]): Document | undefined {
  const readme = join(path, "README.md")
  return all.find((document) => document.path === path || document.path === readme)
}

/** Returns the files and folders that documents link to, excluding other documents. */
export function linkedSources(base = root): readonly string[] {
  const all = documents(base)

  const targets = new Set<string>()
  for (const { path, links } of all) {
    for (const link of links) {
      const target = targetOf(path, link.text)
      if (target) targets.add(target.path)
    }
  }

  const isSource = (path: string): boolean => !path.startsWith("..") && existsSync(join(base, path))
  return [...targets].filter((path) => !documentFor(path, all) && isSource(path)).toSorted()
}
