/**
 * Adds Open Graph tags to the site's pages. They say what a chat or a social network shows for a link: a title, a
 * description and a picture (https://ogp.me/).
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { courseRoot } from "../../lib/roots.ts"
import { siteDescription } from "../../web/navigation.ts"

const pictureName = "preview.png"

/** The picture, by its path in the site. It is 1200 by 630 pixels. */
export const previewFiles = (): ReadonlyMap<string, Buffer> =>
  new Map([[pictureName, readFileSync(join(courseRoot, "docs/assets/screenshots", pictureName))]])

/**
 * Adds the tags for a preview to a page, from its own title and description.
 * @param path  the page's path in the site
 * @param address  the site's URL, ending in `/`. Without it, the picture's address is relative, which some services
 *   do not follow
 */
export function withPreview(html: string, path: string, address: string | undefined): string {
  const title = /<title>([^<]*)/.exec(html)?.[1] ?? ""
  const description = /<meta\s+name="description"\s+content="([^"]+)"/.exec(html)?.[1] ?? siteDescription
  const siteRoot = address ?? "../".repeat(path.split("/").length - 1)

  const tags = {
    "og:type": "website",
    "og:title": title.replaceAll('"', "&quot;"),
    "og:description": description,
    "og:image": siteRoot + pictureName,
    "og:image:alt": "Build Raft. Then try to break it.",
  }

  const lines = Object.entries(tags).map(([property, content]) => `<meta property="${property}" content="${content}">`)
  const card = '<meta name="twitter:card" content="summary_large_image">'
  return html.replace("</title>", () => ["</title>", ...lines, card].join("\n"))
}
