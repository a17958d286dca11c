/** Checks the links and pictures in the documents. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { courseRoot } from "../../lib/roots.ts"
import type { Document } from "../../book/markdown.ts"
import { targetOf } from "../../book/pages.ts"

/**
 * Finds broken links within the repository.
 * @returns a line for each, with its location and how to fix it
 */
export function linkProblems(documents: readonly Document[], base = courseRoot): readonly string[] {
  const problems: string[] = []

  for (const { path, links, pictures } of documents) {
    for (const { line, text } of [...links, ...pictures]) {
      const problem = problemOf(path, text, documents, base)
      if (problem !== undefined) problems.push(`${path}:${line}: (${text}) ${problem}`)
    }
  }

  return problems
}

/** Returns the document at `path`, or its README if `path` is a folder. */
function documentFor(path: string, all: readonly Document[]): Document | undefined {
  const readme = join(path, "README.md")
  return all.find((document) => document.path === path || document.path === readme)
}

function problemOf(from: string, link: string, documents: readonly Document[], base: string): string | undefined {
  const target = targetOf(from, link)
  if (!target) return undefined
  if (link.startsWith("/")) return "starts with a slash: make it relative to this file"
  if (target.path.startsWith("..")) return "points outside the repository"

  const document = documentFor(target.path, documents)
  if (!document && !existsSync(join(base, target.path))) {
    return `${target.path} does not exist: fix the path or remove the link`
  }

  if (target.anchor === "") return undefined
  if (!document) return `${target.path} is not a Markdown file: remove #${target.anchor}`
  if (document.anchors.has(target.anchor)) return undefined

  const anchors = [...document.anchors].map((anchor) => `#${anchor}`)
  return `${document.path} has no heading #${target.anchor}; it has ${anchors.join(" ")}`
}
