/**
 * This file is never run. `npm run typecheck` compiles it with everything else, and each line that must fail to compile
 * is marked. The compiler therefore catches bugs such as an event without a handler, so no test has to look for them.
 */
import type { Feature, Project, RaftEvent, RaftNode } from "../../../projects/03-planning/contract.ts"

interface Up {
  readonly type: "up"
  readonly by: number
}
interface Down {
  readonly type: "down"
}

declare const compose: Project["compose"]

const whole = {
  name: "whole",
  handlers: {
    up: (state, { by }) => ({ set: { commitIndex: state.commitIndex + by } }),
    down: () => undefined,
  },
} satisfies Feature<RaftNode, Up | Down, never>

export const forgotten = {
  name: "forgotten",
  // @ts-expect-error: `down` has no handler
  handlers: { up: () => undefined },
} satisfies Feature<RaftNode, Up | Down, never>

export const invented = {
  name: "invented",
  // @ts-expect-error: `sideways` is not an event
  handlers: { up: () => undefined, down: () => undefined, sideways: () => undefined },
} satisfies Feature<RaftNode, Up | Down, never>

export const wrong = {
  name: "wrong",
  // @ts-expect-error: `commitIndex` is a number
  handlers: { up: () => ({ set: { commitIndex: "7" } }), down: () => undefined },
} satisfies Feature<RaftNode, Up | Down, never>

const step = compose<RaftNode, never, [Up | Down]>(whole)
declare const node: RaftNode
step(node, { type: "up", by: 1 })
// @ts-expect-error: no feature handles `sideways`
step(node, { type: "sideways" })
// @ts-expect-error: an `up` event requires `by`
step(node, { type: "up" })
// @ts-expect-error: the state is read-only
node.currentTerm = 1

/** Every Raft event has a unique `type`. */
export const kinds: Readonly<Record<RaftEvent["type"], true>> = {
  AppendEntries: true,
  AppendEntriesResponse: true,
  RequestVote: true,
  RequestVoteResponse: true,
  propose: true,
  heartbeatTimeout: true,
  electionTimeout: true,
}
