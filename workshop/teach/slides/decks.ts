/*
 * Reads the decks in `docs/teach/slides/`. A line with `---` ends a slide, and the headings say where a slide belongs:
 *
 *     # Before project 6: when is an entry safe?      a title slide, which begins a part of a talk or an hour of a day
 *     ## Counting copies                              begins a section, and stands above its first slide's title
 *     ### A leader commits what a majority has        a slide
 *
 * In place of a slide, a day's deck can have a list of links to such headings in the talks. Each link stands for all
 * the slides under its heading.
 */
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { courseRoot } from "../../lib/roots.ts"
import { linksIn, replaceLinks, type MarkdownLink } from "../../lib/text/markdown-links.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { anchorOf } from "../../book/markdown.ts"

export const decksFolder = "docs/teach/slides"

export interface Slide {
  /** The deck in whose file the slide is written. */
  readonly deck: string
  /** The title of the last title slide, which may be this one. */
  readonly part: string
  readonly section: string | undefined
  readonly title: string
  /** The Markdown from the title on, with the speaker notes. */
  readonly text: string
  /** The time that the notes plan for it, or 0 if they name none. */
  readonly minutes: number
}

/** The decks that have a file: the days, the talks and the handouts. */
export const deckNames = (): readonly string[] =>
  readdirSync(join(courseRoot, decksFolder))
    .filter((file) => file.endsWith(".md"))
    .map((file) => file.replace(".md", ""))

/** The two parts of each project's talk, which are decks too, such as `project-6-before` and `project-6-after`. */
export const partNames = (): readonly string[] =>
  deckNames()
    .filter((name) => name.startsWith("project-"))
    .flatMap((talk) => [`${talk}-before`, `${talk}-after`])

/**
 * @param name  one of `deckNames()` or `partNames()`
 * @throws UsageError if a slide has no title, or a link in a list leads to no slide
 */
export function slidesOf(name: string): readonly Slide[] {
  const [, talk, which] = /^(.*)-(before|after)$/.exec(name) ?? []
  if (talk === undefined) return readDeck(name)

  const slides = readDeck(talk)
  const before = slides.filter(({ part }) => part === slides[0]?.part)
  return which === "before" ? before : slides.slice(before.length)
}

export const withoutNotes = (text: string): string => text.replace(/^Note:[^]*/m, "")

export const slideSeparator = "\n---\n"

const headings = /^\s*(?:## (?<section>.+)\s+)?(?<text>(?<level>#|###) (?<title>.+)[^]*)/

function readDeck(deck: string): readonly Slide[] {
  const path = `${decksFolder}/${deck}.md`
  const slides: Slide[] = []
  let place: Pick<Slide, "part" | "section"> = { part: "", section: undefined }

  for (const written of readFileSync(join(courseRoot, path), "utf8").split(slideSeparator)) {
    if (isListOfLinks(written)) {
      slides.push(...linksIn(written).flatMap((link) => linkedSlides(link, path)))
      continue
    }

    const { section = place.section, text, level, title } = headings.exec(written)?.groups ?? {}
    if (text === undefined || title === undefined) {
      const [firstLine] = written.trim().split("\n")
      throw new UsageError(
        `a slide in ${path} begins with "${firstLine ?? ""}": expected a title after ###, or only a list of links`,
      )
    }

    place = level === "#" ? { part: title, section: undefined } : { ...place, section }
    const minutes = Number(/^Note: (\d+) min\./m.exec(text)?.[1] ?? 0)
    slides.push({ deck, ...place, title, text, minutes })
  }

  return slides
}

/** Anything besides the links would be lost, as when the `---` before the next slide has been forgotten. */
function isListOfLinks(text: string): boolean {
  const withoutLinks = replaceLinks(text, () => "link")
  return /^(\s*- link)+\s*$/.test(withoutLinks)
}

function linkedSlides({ target, anchor }: MarkdownLink, from: string): readonly Slide[] {
  const isUnderHeading = ({ part, section, title }: Slide): boolean =>
    [part, section, title].some((heading) => heading !== undefined && `#${anchorOf(heading)}` === anchor)

  const talk = deckNames().find((name) => `${name}.md` === target)
  const slides = talk === undefined ? [] : readDeck(talk).filter(isUnderHeading)
  if (slides.length > 0) return slides

  throw new UsageError(`${from} lists ${target}${anchor}, but no talk has such a heading: correct the link`)
}
