/** The title and the links in the header that the book, the game and the lab share. */

export const courseTitle = "Raft Workshop"

/** The description in a link's preview, for a page that has none of its own. */
export const siteDescription = "Build the Raft consensus algorithm in eleven projects. Then try to break it."

/** The paths are relative to the front page. */
const links = [
  { text: "Introduction", path: "docs/learn/introduction.html" },
  { text: "Projects", path: "projects/01-kv-server/" },
  { text: "Editor", path: "editor/" },
  { text: "Game", path: "lab/play.html" },
  { text: "Lab", path: "lab/index.html" },
  { text: "Docs", path: "docs/" },
] as const

export type NavigationLink = (typeof links)[number]

/** What a page with this header must know about the site around it. */
export interface SiteData {
  /** Whether the editor is served beside the page. A kit and a class's site have none. Default: no. */
  readonly hasEditor?: boolean
}

export function navigationLinks({ hasEditor = false }: SiteData): readonly NavigationLink[] {
  return links.filter(({ text }) => hasEditor || text !== "Editor")
}
