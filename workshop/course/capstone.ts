/** The files of the capstone, in which a student writes a Raft of their own design. It is not a project. */

export const capstone = {
  page: "docs/test-your-raft/design-your-own.md",
  /** The student's files. The course ships none there, and `grade` does not read them. */
  folder: "projects/my-raft",
  adapter: "projects/my-raft/adapter.ts",
  /** The adapter that the student copies. */
  emptyAdapter: "docs/adapters/typescript/adapter.ts",
  solution: "solutions/my-raft",
  review: "solutions/reviews/my-raft.md",
} as const
