/** Adapts the course's pages and examples to a student's own repository, in which most of the course is a package. */
import { isRelative, replaceLinks } from "../lib/text/markdown-links.ts"
import { coursePackage } from "../lib/work-folder.js"
import { studentDocuments } from "./student-documents.ts"

/** Where the course is, seen from the top of such a repository. */
export const installedCourse = `node_modules/${coursePackage}`

const inRepository = ["projects/", "node_modules/", ...studentDocuments]

/** Redirects the links and imports that lead out of the repository's files. Doing so twice changes nothing. */
export function withLinksToPackage(path: string, text: string): string {
  const toTop = "../".repeat(path.split("/").length - 1)
  if (path.endsWith(".ts")) return text.replaceAll(`"${toTop}workshop/`, `"${toTop}${installedCourse}/workshop/`)
  if (!path.endsWith(".md")) return text

  return replaceLinks(text, (link) => {
    if (!isRelative(link)) return link.source

    const target = new URL(link.target, `file:///${path}`).pathname.slice(1)
    if (inRepository.some((place) => `${target}/`.startsWith(place))) return link.source
    return link.source.replace(`](${link.target}`, () => `](${toTop}${installedCourse}/${target}`)
  })
}
