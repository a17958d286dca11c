/** The names of the files and folders in a course folder. */
export const courseFiles = {
  // What the instructor writes.
  settings: "course.yaml",
  roster: "roster.csv",
  comments: "comments",
  tests: "tests",
  bugs: "bugs",
  questions: "questions.json",

  // The number of the folder's format.
  format: "format.json",

  // The facts, which are only ever added to.
  submissions: "submissions",
  collections: "submissions/collections",
  uploads: "submissions/uploads",
  memberships: "submissions/memberships",
  results: "results",
  versions: "results/versions",
  exported: "results/exported",

  // What is computed from all of these.
  out: "out",
}

/** The format that we write. A course folder states it, and so does each collection, since folders can be merged. */
export const currentFormat = 2
