/** Removes the links to files that a kit does not have. */
import { posix } from "node:path"
import { reviewsFolder } from "../../course/reviews.ts"
import { isRelative, replaceLinks } from "../../lib/text/markdown-links.ts"

/** Turns links into plain text if their target is not in the kit. */
export function withoutDeadLinks(path: string, text: string, inKit: readonly string[]): string {
  return replaceLinks(text, (link) => {
    if (link.isPicture || !isRelative(link)) return link.source

    const targetPath = posix.join(posix.dirname(path), link.target).replace(/\/$/, "")
    const isInKit = inKit.some((file) => file === targetPath || file.startsWith(`${targetPath}/`))
    if (isInKit) return link.source

    const isReview = targetPath.startsWith(`${reviewsFolder}/`)
    return isReview ? `${link.label} (in \`${reviewsFolder}\`, once your instructor has released it)` : link.label
  })
}

/** Removes the lines that have such a link, from a page whose lines do nothing but lead to other pages. */
export function withoutDeadLines(path: string, text: string, inKit: readonly string[]): string {
  const kept = text.split("\n").filter((line) => withoutDeadLinks(path, line, inKit) === line)
  return `${kept.join("\n").trimEnd()}\n`
}
