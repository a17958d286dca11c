/**
 * For each change that the exam calls unsafe, moves of the game (see `game/moves.ts`) that violate safety on the
 * planted bug with the same id. Moves that mention n5 are played with five servers, and the others with three.
 */
export const witnesses: Readonly<Record<string, string>> = {
  "log-prev-term-ignored":
    "elect n1 with n2; write to n1; elect n2 with n3; write to n2; restart n1; elect n1 with n3; write to n1; n1 copies to n2",
  "log-append-at-end": "elect n1 with n2; write to n1; elect n2 with n3; write to n2; write to n2; n2 copies to n1",
  "ae-heartbeat-unchecked": "elect n1 with n2; write to n1; n1 copies to n2; elect n2 with n3",
  "log-heartbeat-truncates":
    "elect n1 with n2; n1 copies to n2, hold request; write to n1; n1 copies to n2; deliver; elect n2 with n3",
  "rep-ack-log-end": "elect n1 with n2; write to n1; elect n2 with n3; n2 copies to n1; elect n1 with n3; write to n2",
  "leader-commit-own-end":
    "elect n1 with n2 n3; write to n1; n1 copies to n2; elect n3 with n4 n5; write to n3; n3 copies to n4",
  "rep-old-reply":
    "elect n1 with n2 n3; write to n1; write to n1; n1 copies to n2, hold reply; elect n3 with n4 n5; write to n3; n3 copies to n1; elect n1 with n4 n5; write to n1; deliver; n1 copies to n4; restart n3; elect n3 with n2 n5",
  "rep-no-reinit-match":
    "elect n1 with n2 n3; write to n1; write to n1; n1 copies to n2; elect n3 with n4 n5; write to n3; n3 copies to n1; elect n1 with n4 n5; write to n1; n1 copies to n4; restart n3; elect n3 with n2 n5",
  "apply-uncommitted": "elect n1 with n2; write to n1; elect n2 with n3",
  "commit-last-new":
    "elect n1 with n2 n3; write to n1; n1 copies to n2; n1 copies to n3; write to n1; n1 copies to n2; elect n3 with n4 n5; write to n3; n3 copies to n4; n3 copies to n5",
  "commit-on-mismatch":
    "elect n1 with n2; write to n1; elect n2 with n3; write to n2; n2 copies to n3; elect n3 with n2; write to n3; n3 copies to n2; n3 copies to n1",
  "commit-any-own":
    "elect n1 with n2; write to n1; elect n3 with n2; write to n3; restart n1; elect n1 with n2; n1 copies to n2; write to n1; restart n3; elect n3 with n2",
  "count-dup-votes": "elect n1 with n2 n3; n4 times out; n4 asks n5; n4 asks n5",
  "candidate-no-own-vote": "n1 times out; n1 asks n2; n3 times out; n3 asks n1",
  "count-old-votes": "n1 times out; n1 asks n2, hold reply; n1 times out; deliver; n2 times out; n2 asks n3",
  "vote-either":
    "elect n1 with n2; write to n1; write to n1; restart n1; elect n2 with n3; write to n2; n2 copies to n3; elect n1 with n3",
}
