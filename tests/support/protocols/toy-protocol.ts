/**
 * Makes toy protocols for the suites of projects 8 and 9. A toy protocol has the same interface as a Raft
 * (`initialNode` and `step`), but is so simple that a test can predict exactly what it does.
 */
import type { Effect, Message, RaftEvent, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import { keepAlive } from "../../../workshop/test-runner/suite/keep-alive.ts"
import { server } from "../raft/build.ts"

/** What a server does in one step: the fields that it sets, the messages that it sends, and its other effects. */
export interface Reaction {
  readonly set?: Partial<RaftNode>
  readonly send?: readonly Message[]
  readonly effects?: readonly Effect[]
  readonly because?: readonly string[]
}

/** Makes a protocol from a function that says how a server reacts to an event. */
export function toyProtocol(
  react: (node: RaftNode, event: RaftEvent) => Reaction | undefined,
  initialFields: Partial<RaftNode> = {},
): Raft {
  return {
    initialNode: (id, voters) => server(id, { voters, ...initialFields }),
    step: (node, event) => {
      keepAlive() // a search can take millions of steps, so tell the watchdog that it is still running

      const { set = {}, send = [], effects = [], because = [] } = react(node, event) ?? {}
      const state = Object.keys(set).length === 0 ? node : { ...node, ...set }
      const messages = send.map((message): Effect => ({ type: "send", message }))
      return { state, effects: [...effects, ...messages], because }
    },
  }
}

/**
 * Wraps a Raft so that `onStep` is called after every step, with the event and the server's state before and after the
 * step.
 */
export function withStepCallback<R extends Raft>(
  raft: R,
  onStep: (event: RaftEvent, before: RaftNode, after: RaftNode) => void,
): R {
  const step: R["step"] = (node, event) => {
    const stepped = raft.step(node, event)
    onStep(event, node, stepped.state)
    return stepped
  }
  return { ...raft, step }
}
