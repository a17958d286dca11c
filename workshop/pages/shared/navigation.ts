/** The title and the links in the header that the book, the game and the lab share. */

export const courseTitle = "Raft, in eleven projects"

/** The description in a link's preview, for a page that has none of its own. */
export const siteDescription = "Build the Raft consensus algorithm in eleven projects. Then try to break it."

/** The paths are relative to the front page. */
export const navigation = [
  { text: "Introduction", path: "docs/learn/introduction.html" },
  { text: "Projects", path: "projects/01-kv-server/" },
  { text: "Game", path: "lab/play.html" },
  { text: "Lab", path: "lab/index.html" },
  { text: "Docs", path: "docs/" },
] as const
