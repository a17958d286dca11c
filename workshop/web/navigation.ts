/** What the header of the book, the game and the lab has. */

export const courseTitle = "Raft, in eleven projects"

/** For a page that does not describe itself. */
export const siteDescription = "Build the Raft consensus algorithm in eleven projects. Then try to break it."

/** The paths are relative to the front page. */
export const navigation = [
  { text: "Introduction", path: "docs/learn/introduction.html" },
  { text: "Projects", path: "projects/01-kv-server/" },
  { text: "Game", path: "lab/play.html" },
  { text: "Lab", path: "lab/index.html" },
  { text: "Docs", path: "docs/" },
] as const
