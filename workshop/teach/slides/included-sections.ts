/** Lets a slide or a handout show a section of a student's page, so that an exercise is written only once. */
import { readFileSync } from "node:fs"
import { join, posix } from "node:path"
import { courseRoot } from "../../lib/roots.ts"
import { isRelative, replaceLinks } from "../../lib/text/markdown-links.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { anchorOf } from "../../book/markdown.ts"

/** In a list, an answer is indented like the rest of its item. */
const foldedAnswer = /^(?<indentation> *)<details><summary>Answer<\/summary>\n(?<answer>[^]*?)<\/details>\n*/gm

/**
 * Replaces each link such as `[Votes](votes.md#the-exercise "include")` with the text below that `##` heading.
 * @param folder  the folder of the slide's deck, relative to the root
 * @throws UsageError if the page has no such heading, or the section folds something other than an answer
 */
export function withIncludedSections(slide: string, folder: string): string {
  return replaceLinks(slide, ({ source, target, anchor }) => {
    if (!source.endsWith(' "include")')) return source

    const path = posix.join(folder, target)
    const section = readSection(path, anchor)
    requireOnlyAnswersFolded(section, path + anchor)
    return moveLinks(section, posix.dirname(path), folder)
  })
}

function readSection(path: string, anchor: string): string {
  const [, ...sections] = readFileSync(join(courseRoot, path), "utf8").split(/^## /m)

  for (const section of sections) {
    const [heading = "", ...lines] = section.split("\n")
    if (`#${anchorOf(heading)}` === anchor) return lines.join("\n").trim()
  }
  throw new UsageError(`a slide includes ${path}${anchor}, but that page has no such ## heading: correct the link`)
}

/** Any other fold would be shown as an answer on a slide, and be printed on a handout. */
function requireOnlyAnswersFolded(section: string, location: string): void {
  if (!section.replace(foldedAnswer, "").includes("<details")) return
  throw new UsageError(
    `a slide includes ${location}, so begin each fold there with the line <details><summary>Answer</summary>`,
  )
}

/** Rewrites the relative links of a text that moves from one folder to another. */
function moveLinks(text: string, from: string, to: string): string {
  return replaceLinks(text, (link) => {
    if (!isRelative(link)) return link.source

    const target = posix.relative(`/${to}`, posix.join("/", from, link.target))
    return link.source.replace(`](${link.target}`, `](${target}`)
  })
}

/** Moves the folded answers to the end of the speaker notes, so that a handout can be printed without them. */
export function withAnswersInNotes(slide: string): string {
  const folded = [...slide.matchAll(foldedAnswer)]
  if (folded.length === 0) return slide

  const answers = folded.map(({ groups: { indentation = "", answer = "" } = {} }, i) => {
    const title = folded.length === 1 ? "**Answer.**" : `**Answer ${i + 1}.**`
    return `${title}\n${answer.replaceAll(`\n${indentation}`, "\n")}`
  })

  const questions = slide.replace(foldedAnswer, "")
  const startOfNotes = /^Note:/m.test(slide) ? "" : "Note: "
  return `${questions}\n${startOfNotes}${answers.join("")}`
}
