import { replication } from "#05-log-replication"
import type { Change, Effect, RaftNode } from "../../03-planning/contract.ts"

/**
 * Provided. Project 5's `replication`, as it runs with chapter 7 (`flow.ts`). It still appends commands, answers the
 * leader and keeps `matchIndex`. But it no longer sends a leader's messages or moves `nextIndex`, because chapter 7
 * does that.
 */
export const withoutSending: typeof replication = {
  ...replication,
  handlers: {
    ...replication.handlers,
    propose: (node, event) => withoutMessages(node, replication.handlers.propose(node, event)),
    AppendEntriesResponse: (node, event) =>
      withoutMessages(node, replication.handlers.AppendEntriesResponse(node, event)),
    heartbeatTimeout: () => undefined,
  },
  triggers: {},
}

type Result = Change<RaftNode, Effect> | undefined

/** Returns `change` with the old `nextIndex`, and with no effect but the answer to a proposal. */
function withoutMessages({ nextIndex }: RaftNode, change: Result): Result {
  if (!change) return undefined
  const effects = change.effects?.filter(({ type }) => type === "accepted" || type === "refused") ?? []
  return { set: { ...change.set, nextIndex }, effects }
}
