/**
 * Builds HTML safely from template strings. Throughout the pages, a function whose name ends in `View` returns such
 * `Markup`.
 */
import { courseTitle } from "./navigation.ts"

/** HTML that is safe to insert. All other values are escaped, because scenes may come from untrusted sources. */
export class Markup {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

type Part = Markup | string | number | false | null | undefined | readonly Part[]

/** A template tag. It escapes text, joins arrays, and leaves out `false`, `null` and `undefined`. */
export function html(strings: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  const pieces = strings.map((literal, i) => literal + render(parts[i]))
  return new Markup(pieces.join(""))
}

export const joinWithSpaces = (parts: readonly Part[]): Markup => new Markup(parts.map(render).join(" "))

function render(part: Part): string {
  if (part instanceof Markup) return part.text
  if (part === false || part === null || part === undefined) return ""
  if (typeof part === "object") return part.map(render).join("")
  return escape(String(part))
}

/**
 * Escapes text for SVG and Markdown, which are built as plain strings. For HTML, use `html`, which escapes by itself.
 */
export const escape = (text: string): string => text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`)

/**
 * Formats a whole page.
 * @param head  its styles, and whatever else belongs in the head
 */
export const formatDocument = (title: string, head: Markup, body: Part, rootClass = ""): string =>
  html`<!doctype html>
    <html lang="en" class="${rootClass}">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <link rel="icon" href="data:," />
        <title>${title}</title>
        ${head}
      </head>
      <body>
        ${body}
      </body>
    </html>`.text

/**
 * Shows a page's title in its header.
 * @param above  a small line over the title, such as "Level 2 of 15"
 */
export const titleView = (title: string, above: string): Markup =>
  html`<b class="course">${courseTitle}</b>
    <h1 tabindex="-1"><small>${above}</small> ${title}</h1>`

const styleOrTitleElement = /<(style|title)>[^]*?<\/\1>/g

/**
 * Converts the text of an SVG file to an inline `<svg>` element. The file's own styles and title are removed, so the
 * page must include `drawing.css`. Unlike an `<img>`, an inline picture can use the page's font and its light or dark
 * theme.
 */
export const inlinePicture = (svg: string, description: string): string =>
  svg
    .replace(styleOrTitleElement, "")
    .replaceAll("\n", "")
    .replace("<svg ", () => `<svg class="drawing" aria-label="${escape(description)}" `)
