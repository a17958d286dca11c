/** Builds a reveal.js page for each deck. The page's script, in `page/`, draws the figures and lays the slides out. */
import { readFileSync } from "node:fs"
import { basename, join, posix } from "node:path"
import { build } from "esbuild"
import { renderToString } from "preact-render-to-string"
import type { Files } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { decksFolder, slideSeparator, slidesOf, withoutNotes, type Slide } from "./decks.ts"
import { withAnswersInNotes, withIncludedSections } from "./included-sections.ts"
import { formatDocument } from "../../web/document.tsx"
import { InlinePicture } from "../../web/inline-picture.tsx"
import { font } from "../../web/page-files.ts"
import { isRelative, linksIn, replaceLinks, type MarkdownLink } from "../../lib/text/markdown-links.ts"

const page = join(courseRoot, "workshop/teach/slides/page")

/** Returns the Markdown name of the site's page for a file in the repository. */
type PageOf = (path: string) => string | undefined

interface SlideOptions {
  /** Whether to include the speaker notes, which know how the bets end. */
  readonly hasNotes: boolean
  /** Missing where the slides are shown without the site. A link to a document then leaves only its text. */
  readonly pageOf?: PageOf
}

/** Builds the files in `slides/`, which need nothing outside that folder. */
export async function slideFiles(names: readonly string[], options: SlideOptions): Promise<Files> {
  const files: Files = new Map(names.map((name) => [`slides/${name}.html`, toPage(name, options)]))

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
  files.set("slides/inter.woff2", readFileSync(font))

  return files
}

/** Wraps a deck's Markdown in a reveal.js page, where the Markdown plugin renders it. */
function toPage(name: string, options: SlideOptions): string {
  const slides = slidesOf(name)
  const isHandout = name === "handouts"
  const markdown = slides.map((slide) => toMarkdown(slide, isHandout, options)).join(slideSeparator)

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
  return formatDocument({ title: slides[0]?.title ?? name, head, body, rootClass: isHandout ? "sheets" : "screens" })
}

function toMarkdown(slide: Slide, isHandout: boolean, { hasNotes, pageOf }: SlideOptions): string {
  const whole = withIncludedSections(slide.text, decksFolder)
  const annotated = isHandout ? withAnswersInNotes(whole) : [timingOf(slide), footerOf(slide), whole].join("\n\n")
  const shown = hasNotes ? annotated : withoutNotes(annotated)

  return linkToPages(shown, pageOf)
    .split("\n\n")
    .map((paragraph) => (hasOnlyPictures(paragraph) ? inlinePictures(paragraph) : paragraph))
    .join("\n\n")
}

/** The planned seconds, for the timer in the speaker view. The comment is how reveal.js takes a slide's attributes. */
const timingOf = ({ minutes }: Slide): string => `<!-- .slide: data-timing="${60 * minutes}" -->`

/** Says where a slide belongs, such as "Before project 6 · Counting copies", since a day moves between the talks. */
function footerOf({ part, section }: Slide): string {
  if (section === undefined) return ""

  const [nameOfPart] = part.split(":")
  return renderToString(
    <footer>
      {nameOfPart} · {section}
    </footer>,
  )
}

function linkToPages(text: string, pageOf: PageOf | undefined): string {
  return replaceLinks(text, (link) => {
    const { label, target, anchor } = link
    if (!isRelative(link) || !target.endsWith(".md")) return link.source

    const page = pageOf?.(posix.join(decksFolder, target))
    return page === undefined ? label : `[${label}](../${page.replace(/\.md$/, ".html")}${anchor})`
  })
}

const isDrawing = (link: MarkdownLink): boolean => link.isPicture && isRelative(link) && link.target.endsWith(".svg")

function hasOnlyPictures(paragraph: string): boolean {
  const rest = replaceLinks(paragraph, (link) => (isDrawing(link) ? "" : link.source))
  return rest !== paragraph && rest.trim() === ""
}

function inlinePictures(paragraph: string): string {
  const pictures = linksIn(paragraph).map(({ label, target }) => (
    <InlinePicture svg={readFileSync(join(courseRoot, decksFolder, target), "utf8")} description={label} />
  ))
  return renderToString(<div class="pictures">{pictures}</div>)
}
