/** The files of project 7's ticket, in which a student debugs a Raft that they have not written. */

export const theirRaft = {
  /** Its name for `--subject`. */
  subject: "theirs",
  label: "the other team's Raft",
  /** Being nearly an answer, it is among the solutions. */
  original: "solutions/their-raft/raft.ts",
  /** Where `hunt 7` copies it. The course ships nothing there, and `grade` does not read it. */
  folder: "projects/their-raft",
  copy: "projects/their-raft/raft.ts",
} as const
