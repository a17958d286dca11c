/** A model of the replica, which predicts the outputs and the state after each input. The random tests use it. */
import { citing, exactly, assertTrue, lastCall, assertMatches, rethrowInStep, assertEqual } from "#suite"
import type { Effect, Index, RaftEvent, RaftNode, Term } from "../../../../projects/03-planning/contract.ts"
import type { Handled, Input, Output, Replica } from "../../../../projects/10-the-system/contract.ts"
import type { LogWindow } from "../../../../projects/10-the-system/given/log-window.ts"
import type { Reaction } from "../../../support/raft/changes.ts"
import { formatEvent, formatNode } from "../../../support/raft/format.ts"
import { describeStep } from "../../../support/raft/trace.ts"
import { entriesBetween, figure2, findBreach, lastIndex } from "../../../support/reference.ts"
import { stateOf } from "../../../support/replica/driver.ts"
import { jsonOf } from "../../../support/inputs.ts"
import { type Reply, errorWith, formatReply, movedTo } from "../../../support/replica/replies.ts"
import { addresses } from "../../../support/store/requests.ts"
import { Machine, project, sampledProject } from "../project.ts"

/**
 * One replica under test. After each input, its outputs and its state are compared with what rules 4 to 12 require.
 */
export class ModelledReplica {
  replica: Replica<string>
  readonly #machine = new Machine()
  /** The entry that each client is waiting for. */
  readonly #waiting = new Map<string, { readonly index: Index; readonly term: Term }>()

  constructor(node: RaftNode) {
    this.replica = project.startReplica<string>(node)
  }

  /** Like `handle`, but the code under test gets only as much of the log as `window` gives it. */
  handleThrough(window: LogWindow, input: Input<string>): readonly Output<string>[] {
    const { replica, outputs } = window.handle(this.replica, [input], (windowed) => {
      this.replica = windowed
      const outputs = this.handle(input)
      return { replica: this.replica, outputs }
    })

    this.replica = replica
    return outputs
  }

  handle(input: Input<string>): readonly Output<string>[] {
    const before = stateOf(this.replica)
    const { node } = this.replica
    let reaction: Reaction | undefined

    try {
      const handled = sampledProject.handle(addresses, this.replica, input)
      this.replica = handled.replica
      reaction = { after: stateOf(handled.replica), effects: handled.outputs }

      this.#check(node, input, handled)
      return handled.outputs
    } catch (failure) {
      const step = describeStep({ before, formatEvent: () => formatInput(input), reaction }, formatNode)
      return rethrowInStep(failure, { ...step, callTrace: lastCall() })
    }
  }

  #check(before: RaftNode, input: Input<string>, handled: Handled<string>): void {
    const { replica, outputs } = handled
    citing([8], () => assertSavedIfChanged(before, handled))

    if (input.type === "giveUp") {
      const others = outputs.filter(({ type }) => type !== "reply")
      citing([12], () => {
        assertEqual(replica.node, before, "the node, which must not change")
        assertEqual(others, [], "the outputs that are not replies")
      })
    } else {
      citing(input.type === "request" ? [4, 7] : [7], () => assertOneRaftStep(before, input, handled))
    }

    const due = [...this.#immediateReplies(input, before), ...this.#apply(before, replica.node)]
    const waiting = replica.service.waiting.map(({ proposal }) => proposal)
    citing(rulesForReplies(input, before), () => {
      assertEqual(repliesIn(outputs), due.map(formatReply).toSorted(), "the replies")
      assertEqual(waiting.toSorted(), [...this.#waiting.keys()].toSorted(), "the clients that are still waiting")
    })

    citing([6], () =>
      assertEqual(replica.service.machine, this.#machine.state, "the machine, after all committed entries"),
    )
  }

  /** Returns the reply that a client's input gets at once, if any. */
  #immediateReplies(input: Input<string>, node: RaftNode): readonly Reply[] {
    if (input.type === "giveUp") {
      const wasWaiting = this.#waiting.delete(input.client)
      return wasWaiting ? [{ client: input.client, reply: errorWith("UNKNOWN") }] : []
    }
    if (input.type !== "request") return []

    if (node.role === "leader") {
      this.#waiting.set(input.client, { index: lastIndex(node.log) + 1, term: node.currentTerm })
      return []
    }

    const to = addresses[node.leader ?? ""]?.client
    return [{ client: input.client, reply: to ? movedTo(`${to.host}:${to.port}`) : errorWith("CLUSTERDOWN") }]
  }

  /**
   * Applies the newly committed entries to the model's machine, and returns the replies that are now due: a result for
   * a client whose entry was applied, and TRYAGAIN if its entry can no longer be (project 6, rules 14 and 17).
   */
  #apply(before: RaftNode, after: RaftNode): readonly Reply[] {
    const due: Reply[] = []
    const applied = entriesBetween(after.log, before.lastApplied, after.lastApplied)
    for (const [i, { term, command }] of applied.entries()) {
      const index = before.lastApplied + 1 + i
      const result = command === null ? null : this.#machine.apply(command)

      for (const [client, awaited] of this.#waiting) {
        const mayStillCommit = awaited.index > index && awaited.term >= term
        if (mayStillCommit) continue

        this.#waiting.delete(client)
        due.push({ client, reply: result && awaited.term === term ? result : errorWith("TRYAGAIN") })
      }
    }
    return due
  }
}

/** The rules that say which clients get a reply after an input. */
function rulesForReplies({ type }: Input<string>, { role }: RaftNode): readonly number[] {
  if (type === "giveUp") return [12]
  if (type === "request") return role === "leader" ? [4, 5] : [9, 10]
  return [5, 11]
}

export const repliesIn = (outputs: readonly Output<string>[]): readonly string[] =>
  outputs
    .filter((output) => output.type === "reply")
    .map(formatReply)
    .toSorted()

/** Returns a replica's service with its waiting clients sorted, because project 6 may keep them in any order. */
export const serviceOf = ({ service }: Replica<string>): Replica<string>["service"] => ({
  ...service,
  waiting: service.waiting.toSorted((a, b) => a.index - b.index || a.term - b.term),
})

export function formatInput(input: Input<string>): string {
  if (input.type === "giveUp") return `giveUp for client ${input.client}`
  return input.type === "request"
    ? `a request of client ${input.client}: ${JSON.stringify(input.request)}`
    : formatEvent(input)
}

/**
 * Requires one save, as the first output, if the persistent state has changed, and otherwise none (rules 8 and 41).
 */
export function assertSavedIfChanged(before: RaftNode, { replica, outputs }: Handled<string>, scenario?: string): void {
  const after = replica.node
  const hasChanged =
    before.currentTerm !== after.currentTerm || before.votedFor !== after.votedFor || before.log !== after.log

  const types = `outputs: ${outputs.map(({ type }) => type).join(", ")}`
  const label = scenario === undefined ? types : `${scenario}\n${types}`
  const saves = outputs.filter(({ type }) => type === "save").length
  assertEqual(
    saves,
    hasChanged ? 1 : 0,
    `${label}\nthe number of saves; the term, vote or log has ${hasChanged ? "" : "not "}changed`,
  )
  if (hasChanged) {
    assertMatches(
      outputs[0],
      { type: "save", before: exactly(before), after: exactly(after) },
      `${label}\nthe first output`,
    )
  }
}

/** Requires that the node, the messages and the timer are those of one step of Raft. */
function assertOneRaftStep(
  before: RaftNode,
  input: Exclude<Input<string>, { readonly type: "giveUp" }>,
  { replica: { node: after }, outputs }: Handled<string>,
): void {
  const event: RaftEvent = input.type === "request" ? { type: "propose", command: jsonOf(input.request) } : input
  const effects: Effect[] = outputs.filter((output) => output.type === "send" || output.type === "resetElectionTimer")
  // A replica does not output Raft's `accepted` or `refused` effect. Add it here, since `findBreach` expects one.
  if (event.type === "propose") {
    effects.push(
      before.role === "leader"
        ? { type: "accepted", index: lastIndex(after.log), term: after.currentTerm }
        : { type: "refused", leader: before.leader },
    )
  }

  const breachFrom = (node: RaftNode) => findBreach(figure2, node, event, after, effects)
  let breach = breachFrom(before)
  // A replica may reset matchIndex to 0 before Raft sees a refusal (rule 42), so try that state too.
  if (breach !== null && event.type === "AppendEntriesResponse" && !event.success) {
    breach = breachFrom({ ...before, matchIndex: { ...before.matchIndex, [event.from]: 0 } })
  }
  if (breach !== null) {
    assertTrue(false, {
      scenario: "the node and the outputs, with those of one step of Raft",
      expected: breach.expected,
      got: breach.got,
    })
  }
}
