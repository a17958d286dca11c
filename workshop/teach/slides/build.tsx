/** Builds the slides: a reveal.js page for each Markdown deck in `docs/teach/days/slides/`. */
import { readdirSync, readFileSync } from "node:fs"
import { basename, join, posix } from "node:path"
import { build } from "esbuild"
import { renderToString } from "preact-render-to-string"
import type { Files } from "../../lib/files.ts"
import { root } from "../../lib/root.ts"
import { withIncludedSections } from "./included-sections.ts"
import { stepAttributes } from "./steps.ts"
import { formatDocument } from "../../pages/shared/document.tsx"
import { InlinePicture } from "../../pages/shared/inline-picture.tsx"
import { isRelative, linksIn, replaceLinks, type MarkdownLink } from "../../lib/text/markdown-links.ts"

const docs = join(root, "docs")
const decksFolder = "docs/teach/days/slides"
const page = join(root, "workshop/teach/slides/page")

const slideSeparator = "\n---\n"

/** `day-0` to `day-4`, and `handouts`. */
export const deckNames = (): readonly string[] =>
  readdirSync(join(root, decksFolder))
    .filter((file) => file.endsWith(".md"))
    .map((file) => file.replace(".md", ""))

/**
 * Builds the files in `slides/`, with or without the speaker notes, which contain answers. The pages expect the lab in
 * `../lab`.
 */
export async function slideFiles(
  names = deckNames(),
  hasNotes = true,
  pageOf: PageOf = () => undefined,
): Promise<Files> {
  const files: Files = new Map()
  for (const name of names) {
    const written = readFileSync(join(root, decksFolder, `${name}.md`), "utf8").split(slideSeparator)
    const slides = written.map((slide) => withIncludedSections(slide, decksFolder))
    const shown = hasNotes ? slides : slides.map(withoutNotes)
    files.set(`slides/${name}.html`, toPage(name, linkToPages(shown.join(slideSeparator), pageOf)))
  }

  const { outputFiles } = await build({
    entryPoints: ["slides-page.ts", "slides.css"].map((file) => join(page, file)),
    outdir: "slides",
    jsx: "automatic",
    jsxImportSource: "preact",
    bundle: true,
    external: ["*.woff2"],
    minify: true,
    format: "iife", // browsers refuse to load modules from file: URLs
    target: "es2023",
    logLevel: "silent",
    write: false,
  })
  for (const { path, contents } of outputFiles) files.set(`slides/${basename(path)}`, contents)

  return files
}

/** Returns the Markdown name of the site's page for a file in the repository. */
type PageOf = (path: string) => string | undefined

/**
 * Points links to documents at the site's pages. Where the slides are shown without the site, only the text remains.
 */
function linkToPages(text: string, pageOf: PageOf): string {
  return replaceLinks(text, (link) => {
    const { label, target, anchor } = link
    if (!isRelative(link) || !target.endsWith(".md")) return link.source

    const page = pageOf(posix.join(decksFolder, target))
    return page === undefined ? label : `[${label}](../${page.replace(/\.md$/, ".html")}${anchor})`
  })
}

const withoutNotes = (slide: string): string => slide.replace(/^Note:[^]*/m, "")

/** The room for a picture beside a slide's text, in pixels. */
const roomWidth = 780
const roomHeight = 520

/**
 * The factors by which pictures are enlarged: on a handout, for flat pictures (more than three times as wide as high),
 * and at most.
 */
const scales = { handout: 0.8, flat: 1.5, max: 1.75 }

/** The start of a path from a deck to one of the course's pictures. */
const pathToDocs = "../../../"

const isCoursePicture = ({ isPicture, target }: MarkdownLink): boolean => isPicture && target.startsWith(pathToDocs)

function hasOnlyPictures(paragraph: string): boolean {
  const rest = replaceLinks(paragraph, (link) => (isCoursePicture(link) ? "" : link.source))
  return rest !== paragraph && rest.trim() === ""
}

/** Shows a paragraph of the course's pictures one after another, in the same place and at the same scale. */
function stackPictures(paragraph: string, isHandout: boolean): string {
  const pictures = linksIn(paragraph).map(({ label: alt, target }) => {
    const svg = readFileSync(join(docs, target.slice(pathToDocs.length)), "utf8")
    const [, width, height] = /viewBox="0 0 (\d+) (\d+)"/.exec(svg) ?? []
    return { svg, alt, width: Number(width), height: Number(height) }
  })

  const isFlat = pictures.every(({ width, height }) => height < width / 3) // leaves room for text below it
  const fittingScales = pictures.flatMap(({ width, height }) => [roomWidth / width, roomHeight / height])
  const scaleOnScreen = isFlat ? scales.flat : Math.min(scales.max, ...fittingScales)
  const scale = isHandout ? scales.handout : scaleOnScreen

  const images = pictures.map(({ svg, alt, width }, i) => (
    <div style={`width:${Math.round(width * scale)}px`} {...stepAttributes(i, pictures.length)}>
      <InlinePicture svg={svg} description={alt} />
    </div>
  ))
  const stack = <div class={isHandout || isFlat ? "pictures" : "pictures beside"}>{images}</div>
  return renderToString(stack)
}

/** Wraps the text in a reveal.js page, where the Markdown plugin renders it. */
function toPage(name: string, text: string): string {
  const title = /^# (.*)$/m.exec(text)?.[1] ?? name
  const isHandout = name === "handouts"
  const markdown = text
    .split("\n\n")
    .map((paragraph) => (hasOnlyPictures(paragraph) ? stackPictures(paragraph, isHandout) : paragraph))
    .join("\n\n")

  const head = <link rel="stylesheet" href="slides.css" />
  const body = (
    <>
      <div class="reveal">
        <div class="slides">
          <section data-markdown="" data-separator-notes="^Note:">
            <textarea data-template="">{markdown}</textarea>
          </section>
        </div>
      </div>
      <script src="slides-page.js" />
    </>
  )
  return formatDocument({ title, head, body, rootClass: isHandout ? "sheets" : "screens" })
}
