// VitePress loads this file with its configuration, and does not read `tsconfig.json` for that.
/** @jsxImportSource preact */

interface InlinePictureProps {
  /** The text of one of our SVG files. */
  readonly svg: string
  readonly description: string
}

/** Captures the attributes and the content of the outermost element. */
const svgElement = /^<svg ([^>]*)>(.*)<\/svg>$/
const attribute = /([\w:-]+)="([^"]*)"/g
const styleOrTitleElement = /<(style|title)>.*?<\/\1>/g

/**
 * Shows an SVG file as an inline `<svg>` element. The file's own styles and title are removed, so the page must include
 * `drawing.css`. Unlike an `<img>`, an inline picture can use the page's font and its light or dark theme.
 */
export function InlinePicture({ svg, description }: InlinePictureProps) {
  const [, attributeText, content] = svgElement.exec(svg.replace(/\r?\n/g, "")) ?? []
  if (attributeText === undefined || content === undefined) {
    throw new Error(`the picture “${description}” must begin with <svg and end with </svg>`)
  }

  const attributes = [...attributeText.matchAll(attribute)].map(([, name = "", value = ""]) => [name, value] as const)
  const shapes = content.replace(styleOrTitleElement, "")
  return (
    <svg
      class="drawing"
      aria-label={description}
      {...Object.fromEntries(attributes)}
      dangerouslySetInnerHTML={{ __html: shapes }}
    />
  )
}
