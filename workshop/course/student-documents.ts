/** The documents that a student has beside their projects, in a kit and in a repository of their own. */

/** The page that leads to all the others. */
export const overviewPage = "docs/README.md"

/** A path that ends in a slash is a folder. Other documents are for instructors: `docs/teach` contains answers. */
export const studentDocuments: readonly string[] = [
  overviewPage,
  "docs/learn/",
  "docs/test-your-raft/",
  "docs/reference/",
  "docs/adapters/",
  "docs/examples/",
  "docs/tla/",
]
