import { existsSync } from "node:fs"
import { join } from "node:path"
import { root } from "../../lib/root.ts"
import type { Document } from "../../../docs/.vitepress/markdown.ts"
import { documentFor, targetOf } from "../../../docs/.vitepress/pages.ts"

/**
 * Finds broken links within the repository.
 * @returns a line for each, with its location and how to fix it
 */
export function linkProblems(all: readonly Document[], base = root): readonly string[] {
  return all.flatMap(({ path, links, pictures }) =>
    [...links, ...pictures].flatMap(({ line, text }) => {
      const problem = problemOf(path, text, all, base)
      return problem === undefined ? [] : [`${path}:${line}: (${text}) ${problem}`]
    }),
  )
}

function problemOf(from: string, link: string, all: readonly Document[], base: string): string | undefined {
  const target = targetOf(from, link)
  if (!target) return undefined
  if (link.startsWith("/")) return "starts with a slash: make it relative to this file"
  if (target.path.startsWith("..")) return "points outside the repository"

  const document = documentFor(target.path, all)
  if (!document && !existsSync(join(base, target.path))) {
    return `${target.path} does not exist: fix the path or remove the link`
  }

  if (target.anchor === "") return undefined
  if (!document) return `${target.path} is not a Markdown file: remove #${target.anchor}`
  if (document.anchors.has(target.anchor)) return undefined
  return `${document.path} has no heading #${target.anchor}; it has ${[...document.anchors].map((each) => `#${each}`).join(" ")}`
}
