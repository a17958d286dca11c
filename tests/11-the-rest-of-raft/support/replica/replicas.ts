/** `Server`, a wrapper with which the tests give inputs to the student's replica and collect its outputs. */
import { assertTrue, assertEqual } from "#suite"
import type { Cluster, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Request, RespValue } from "../../../../projects/10-the-system/contract.ts"
import type {
  Chapter,
  FullEvent,
  FullInput,
  FullMessage,
  FullNode,
  FullOutput,
  FullReplica,
  Limits,
  ReplicaOptions,
  Saved,
} from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { addresses } from "../../../support/store/requests.ts"
import { parseClientInput, formatReply } from "../../../support/tables/replica-rows.ts"
import { servers, vote } from "../../../support/raft/build.ts"
import { Machines } from "../clusters/machines.ts"
import { parseEvents } from "../rows/notation.ts"
import { project, generousLimits, stepWith } from "../project.ts"

export interface ServerOptions {
  readonly chapters?: readonly Chapter[]
  readonly voters?: readonly ServerId[]
  readonly saved?: Saved
  readonly compactAt?: number
  readonly limits?: Partial<Limits>
  readonly step?: ReplicaOptions["step"]
  readonly cluster?: Cluster
}

/** Matches `a: GET k (at 1050) (on 1)`. Both parentheses are optional. */
const inputPattern = /^(?<request>.+?)(?: \(at (?<now>\d+)\))?(?: \(on (?<connection>\d+)\))?$/

/** A server under test, and what it has sent to clients, servers and the operator. */
export class Server {
  readonly replies: { readonly client: string; readonly reply: RespValue }[] = []
  readonly sent: FullMessage[] = []
  readonly operatorTexts: string[] = []
  readonly #options: ReplicaOptions
  #replica: FullReplica<string>

  constructor(id: ServerId, options: ServerOptions = {}) {
    const { chapters = [], voters = servers(3), saved, compactAt = 1_000_000, step, cluster = addresses } = options
    this.#options = { ...generousLimits, ...options.limits, step: step ?? stepWith(chapters), cluster, compactAt }
    this.#replica = project.startFullReplica<string>(project.startNode(id, saved ?? project.firstSaved(voters)))
  }

  get replica(): FullReplica<string> {
    return this.#replica
  }

  get node(): FullNode {
    return this.#replica.node
  }

  get machine(): FullReplica<string>["service"]["machine"] {
    return this.#replica.service.machine
  }

  /** The state that must survive a crash. */
  get saved(): Saved {
    return savedOf(this.node)
  }

  /** Handles inputs that arrive together. */
  handle(...inputs: readonly FullInput<string>[]): readonly FullOutput<string>[] {
    const { replica, outputs } = project.handleAll(this.#options, this.#replica, inputs)
    requireSave(this.node, replica.node, inputs, outputs)
    this.#replica = replica

    for (const output of outputs) {
      if (output.type === "reply") this.replies.push(output)
      if (output.type === "send") this.sent.push(output.message)
      if (output.type === "tell") this.operatorTexts.push(output.text)
    }
    return outputs
  }

  /** Handles inputs that arrive together. `./rows.ts` explains their notation. */
  handleText(inputs: readonly string[]): readonly FullOutput<string>[] {
    if (inputs[0] !== "n2 follows") return this.handle(...inputs.flatMap((text) => this.#inputsOf(text)))

    // "n2 follows": for three heartbeats, n2 acknowledges the whole log and confirms the leader if it was asked to.
    const wasAsked = () => this.sent.some(({ type }) => type === "Confirm")
    const heartbeatRound = () => [
      ...this.handleText(["heartbeatTimeout"]),
      ...this.handleText(wasAsked() ? ["success all", "ConfirmResponse"] : ["success all"]),
    ]
    return [...heartbeatRound(), ...heartbeatRound(), ...heartbeatRound()]
  }

  #inputsOf(text: string): readonly FullInput<string>[] {
    const { request = text, now, connection } = inputPattern.exec(text)?.groups ?? {}
    const input = parseClientInput(request, this.node)
    if (input) {
      const options: { now?: number; connection?: number } = {}
      if (now) options.now = Number(now)
      if (connection) options.connection = Number(connection)
      return [{ ...input, ...options }]
    }

    const confirms = this.sent.filter((message) => message.type === "Confirm")
    const rounds = new Set(confirms.map(({ round }) => round))
    return parseEvents(text, { node: () => this.node, rounds, machines: new Machines() }, this.node.id).filter(isInput)
  }

  request(client: string, request: Request): readonly FullOutput<string>[] {
    return this.handle(requestInput(client, request))
  }

  /** All replies in row notation, such as `a OK`. */
  get replyTexts(): readonly string[] {
    return this.replies.map(formatReply)
  }

  /** Makes the server the leader: it starts an election, and n2 votes for it if necessary. */
  lead(): this {
    this.handle({ type: "minimumElectionTimeout" }, { type: "electionTimeout" })
    const { role, currentTerm, id } = this.node
    if (role !== "leader") this.handle(vote("n2", id, currentTerm))
    return this
  }
}

const savedOf = ({ currentTerm, votedFor, log, snapshot }: Saved): Saved => ({ currentTerm, votedFor, log, snapshot })

const isIdentical = (a: Saved, b: Saved): boolean =>
  a.currentTerm === b.currentTerm && a.votedFor === b.votedFor && a.log === b.log && a.snapshot === b.snapshot

/** Rule 57: a batch that changes the persistent state has one save, as its first output. Any other has none. */
function requireSave(
  before: FullNode,
  after: FullNode,
  inputs: readonly FullInput<string>[],
  outputs: readonly FullOutput<string>[],
): void {
  const [first] = outputs
  const saves = outputs.filter(({ type }) => type === "save").length
  const save = saves === 1 && first?.type === "save" ? first : undefined
  const isUnchanged = isIdentical(before, after)
  const savesBothStates = save && isIdentical(save.before, before) && isIdentical(save.after, after)
  if (isUnchanged ? saves === 0 : savesBothStates) return

  // The quick comparison by identity has failed. The save may hold copies of the states, so compare their contents.
  const scenario = `${before.id} handles a batch: ${formatTypes(inputs)}`
  if (saves === 0) {
    return assertEqual(
      savedOf(after),
      savedOf(before),
      `${scenario}\nthere is no save, so by rule 57 this is unchanged`,
    )
  }

  const expected = isUnchanged ? "no save, as nothing has changed (rule 57)" : "one save, as the first output (rule 57)"
  if (isUnchanged || !save) return assertTrue(false, { scenario, expected, got: formatTypes(outputs) })

  assertEqual(savedOf(save.before), savedOf(before), `${scenario}\n\`before\` in the save (rule 57)`)
  assertEqual(savedOf(save.after), savedOf(after), `${scenario}\n\`after\` in the save (rule 57)`)
}

function formatTypes(items: readonly { readonly type: string }[]): string {
  const shown = items.slice(0, 12)
  return shown.map(({ type }) => type).join(", ")
}

/** Whether an event can be an input. The replica creates the other events itself, from requests. */
function isInput(event: FullEvent): event is FullEvent & FullInput<string> {
  return !["propose", "proposeAll", "read", "compact"].includes(event.type)
}

export function requestInput(client: string, request: Request): FullInput<string> {
  return { type: "request", client, request }
}

/** Returns the leader of a single-server cluster, which commits immediately. */
export function soleLeader(options: ServerOptions = {}): Server {
  return new Server("n1", { voters: ["n1"], ...options }).lead()
}
