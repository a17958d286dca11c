/**
 * Gives inputs to the student's replica and checks the results. Projects 10 and 11 each derive a `TestReplica` from it.
 *
 *     n1.handle(request("a", "SET k v"))
 *     n1.handle(request("b", "INCR n"))
 *     n1.assertNoReplies()
 *
 *     n1.handle(successFrom("n2", { matchIndex: 2 }))
 *     n1.assertReplies({ a: ok, b: integer(1) })
 *
 * A test alternates between inputs and assertions. The assertions are about the *recent* inputs, which are those since
 * the previous group of assertions. A failure shows the student the steps that led to it.
 */
import { assertEqual, assertMatches, exactly, failOnSlip, requireUsage } from "#suite"
import type { Index, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import type { MachineState } from "../../../projects/10-the-system/contract.ts"
import { logOf } from "../raft/build.ts"
import { abridged } from "../raft/changes.ts"
import { formatNode } from "../raft/format.ts"
import { Trace } from "../raft/trace.ts"
import { toRequest, type RequestOrCommand } from "../inputs.ts"
import { formatReply, type RepliesByClient, type Reply, formatReplies } from "./replies.ts"

interface AnyReplica {
  readonly node: RaftNode
  readonly service: { readonly machine: MachineState }
}

interface AnyOutput {
  readonly type: string
}

/** The result of inputs that arrived together. */
interface Batch {
  readonly before: AnyReplica
  readonly after: AnyReplica
  readonly outputs: readonly AnyOutput[]
}

export abstract class ReplicaDriver<Replica extends AnyReplica, Input extends object, Output extends AnyOutput> {
  /** All replies so far. */
  readonly replies: Reply[] = []
  readonly #trace = new Trace({ format: formatNode })
  readonly #clients = new Set<unknown>()
  #replica: Replica
  #recent: Batch[] = []
  /** Whether the recent inputs have been checked, so that the next input is the first of a new series. */
  #isChecked = false

  constructor(replica: Replica) {
    this.#replica = replica
  }

  /** Passes the inputs to the student's code. */
  protected abstract callProject(inputs: readonly Input[]): {
    readonly replica: Replica
    readonly outputs: readonly Output[]
  }

  protected abstract formatInput(input: Input): string

  get replica(): Replica {
    return this.#replica
  }

  get node(): Replica["node"] {
    return this.#replica.node
  }

  get machine(): MachineState {
    return this.#replica.service.machine
  }

  // ---- Inputs. ----

  handle(input: Input, ...more: readonly never[]): readonly Output[] {
    requireUsage(more.length === 0, "handle(input), or handleTogether(…) for several inputs")
    return this.handleTogether(input)
  }

  /** Handles inputs that arrive in one batch. */
  handleTogether(...inputs: readonly Input[]): readonly Output[] {
    requireUsage(inputs.every(isInput), 'inputs such as request("a", "INCR n") or heartbeatTimeout')
    for (const input of inputs) if ("client" in input) this.#clients.add(input.client)

    const describe = () => abridged(inputs, (input) => this.formatInput(input), " and ") || "no input"
    return this.asOneStep(describe, () => this.advance(inputs))
  }

  /** Leaves the results of the inputs so far unchecked: the next assertions are only about later inputs. */
  ignoreResults(): void {
    this.#recent = []
  }

  /** Like `ignoreResults`, and a failure will not show the inputs so far either. */
  protected endSetup(): void {
    this.ignoreResults()
    this.#trace.clear()
  }

  /** Runs `body`, which calls `advance` once or more. A failure shows all of that as one step. */
  protected asOneStep(describe: () => string, body: () => readonly Output[]): readonly Output[] {
    const step = this.#trace.step(stateOf(this.#replica), describe)
    const outputs = this.#withTrace(body)
    step.reaction = { after: stateOf(this.#replica), effects: outputs }
    return outputs
  }

  /** Handles a batch, and keeps its results for the assertions. */
  protected advance(inputs: readonly Input[]): readonly Output[] {
    if (this.#isChecked) this.#recent = []
    this.#isChecked = false

    const { replica, outputs } = this.callProject(inputs)
    this.#recent.push({ before: this.#replica, after: replica, outputs })
    this.#replica = replica
    this.replies.push(...repliesAmong(outputs))
    return outputs
  }

  // ---- Assertions. ----

  /**
   * The recent inputs have caused exactly these replies, in any order.
   * @param scenario  what a failure says instead of showing the steps, if these are too many or leave something out
   */
  assertReplies(expected: RepliesByClient, scenario?: string): void {
    this.#compareReplies(this.#recentReplies().toSorted(), formatReplies(expected).toSorted(), scenario)
  }

  /** Like `assertReplies`, but the order matters. */
  assertRepliesInOrder(expected: RepliesByClient, scenario?: string): void {
    const texts = formatReplies(expected)
    const hasNumber = Object.keys(expected).some((client) => /^\d+$/.test(client))
    requireUsage(!hasNumber, "clients whose names are not numbers, because an object reorders those")
    this.#compareReplies(this.#recentReplies(), texts, scenario)
  }

  assertNoReplies(): void {
    this.#compareReplies(this.#recentReplies(), [])
  }

  /** This client has never had a reply. Others may have. */
  assertStillWaiting(client: string): void {
    requireUsage(this.#clients.has(client), "assertStillWaiting(client), with a client that has sent a request")
    const replies = this.replies.filter((reply) => reply.client === client)
    this.#check(() => assertEqual(replies, [], `the replies to ${client}`))
  }

  /** Each recent batch has exactly one save, of the right states, before any other output. */
  assertSavedFirst(): void {
    this.#check(() => {
      for (const { before, after, outputs } of this.#recent) {
        const types = outputs.map(({ type }) => type).join(", ") || "none"
        const save = { type: "save", before: exactly(before.node), after: exactly(after.node) }
        assertEqual(countSaves(outputs), 1, `the number of saves among the outputs (${types})`)
        assertMatches(outputs[0], save, `the first of the outputs (${types})`)
      }
    })
  }

  assertNotSaved(): void {
    const counts = this.#recent.map(({ outputs }) => countSaves(outputs))
    const zeros = counts.map(() => 0)
    this.#check(() => assertEqual(counts, zeros, "the number of saves"))
  }

  /** The recent inputs have appended exactly these requests to the log. */
  assertAppended(...requests: readonly RequestOrCommand[]): void {
    requireUsage(requests.length > 0, 'assertAppended("SET k v", …), with at least one request')
    const expected = requests.map(toRequest)

    this.#check((before) => {
      const appended = this.node.log.entries.slice(before.node.log.entries.length).map(({ command }) => command)
      assertMatches(appended, expected, "the new commands in the log")
    })
  }

  assertLogIsEmpty(): void {
    this.#check(() => assertMatches({ log: this.node.log }, { log: logOf() }, "log afterwards"))
  }

  assertMachineUnchanged(): void {
    this.#check((before) => assertEqual(this.machine, before.service.machine, "the machine"))
  }

  /** Checks the matchIndex of all followers. The spec lets a leader track itself there too, or not. */
  assertMatchIndex(expected: Readonly<Record<ServerId, Index>>): void {
    requireUsage(Object.keys(expected ?? {}).length > 0, "assertMatchIndex({ n2: 1, n3: 0 }), with every follower")
    const { [this.node.id]: _own, ...matchIndex } = this.node.matchIndex
    this.#check(() => assertMatches({ matchIndex }, { matchIndex: expected }, "matchIndex afterwards"))
  }

  #recentReplies(): readonly string[] {
    return this.#withTrace(() => this.#recent.flatMap(({ outputs }) => repliesAmong(outputs)).map(formatReply))
  }

  #compareReplies(got: readonly string[], expected: readonly string[], scenario?: string): void {
    if (scenario !== undefined) assertEqual(got, expected, scenario)
    this.#check(() => assertEqual(got, expected, "the replies"))
  }

  /** Runs an assertion, which is given the replica as it was before the recent inputs. */
  #check(assertion: (before: AnyReplica) => void): void {
    const first = this.#recent[0] ?? failOnSlip("expected an input before an assertion about its results")
    this.#isChecked = true
    this.#withTrace(() => assertion(first.before))
  }

  #withTrace<T>(body: () => T): T {
    try {
      return body()
    } catch (failure) {
      return this.#trace.rethrowAbout(this.node.id, failure)
    }
  }
}

/** A replica as a trace sees it: its node, with the replica's other fields added. */
export function stateOf({ node, service, ...others }: AnyReplica): RaftNode {
  return { ...node, ...service, ...others }
}

/** The types of the inputs that have no `to`. */
const localInputs: ReadonlySet<unknown> = new Set([
  "request",
  "giveUp",
  "heartbeatTimeout",
  "electionTimeout",
  "minimumElectionTimeout",
  "changeMembership",
])

function isInput(input: unknown): boolean {
  if (typeof input !== "object" || input === null) return false

  // Any message is accepted, because tests also pass on the messages that the student's code sends.
  return "addressedTo" in input || "to" in input || ("type" in input && localInputs.has(input.type))
}

function repliesAmong(outputs: readonly AnyOutput[]): readonly Reply[] {
  return outputs.filter((output): output is AnyOutput & Reply => output.type === "reply")
}

const countSaves = (outputs: readonly AnyOutput[]): number => outputs.filter(({ type }) => type === "save").length
