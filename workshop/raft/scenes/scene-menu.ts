/** The scenes in `docs/assets/scenes/`, in the order of the course, as the lab's menu lists them. */

export const replicationScenes = [
  "guess-and-fact",
  "repair",
  "lost-entry",
  "what-is-proved",
  "late-answer",
  "late-refusal",
  "figure-7",
]

export const sceneMenu: readonly (readonly [heading: string, scenes: readonly string[]])[] = [
  ["Introduction", ["replicated-log", "tour", "tour-gap", "tour-stale"]],
  ["1 · Key-value server", ["lost-update"]],
  ["4 · The log", ["conflict", "late-message"]],
  ["5 · Log replication", replicationScenes],
  ["6 · Consensus", ["old-entry", "own-entry", "matching", "no-op-entry", "figure-8-three", "figure-8", "figure-8-e"]],
  ["7 · Leader election", ["two-rules", "split-votes", "vote-and-leader", "late-vote"]],
  ["8 · Testing", ["forgotten-vote"]],
  ["10 · The system", ["counted-twice"]],
  [
    "11 · The rest of Raft",
    [
      "snapshot",
      "snapshot-keeps",
      "joint-configuration",
      "old-leader",
      "stale-read",
      "new-leader",
      "comes-back",
      "sent-again",
    ],
  ],
]
