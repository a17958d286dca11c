/** Starts project 11's replica for a test. `tests/support/replica/driver.ts` has most methods that a test calls. */
import { assertTrue, assertEqual, failOnSlip, requireUsage, requireOnlyFields } from "#suite"
import type { Cluster, ServerId } from "../../../../projects/03-planning/contract.ts"
import type {
  Chapter,
  FullHandled,
  FullInput,
  FullMessage,
  FullNode,
  FullOutput,
  FullReplica,
  Limits,
  ReplicaOptions,
  Saved,
} from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { electionTimeout, heartbeatTimeout, successFrom, voteFrom } from "../../../support/inputs.ts"
import { servers } from "../../../support/raft/build.ts"
import { ReplicaDriver } from "../../../support/replica/driver.ts"
import { formatReply } from "../../../support/replica/replies.ts"
import { addresses } from "../../../support/store/requests.ts"
import { confirmResponseFrom, minimumElectionTimeout } from "../inputs.ts"
import { generousLimits, project, stepWith } from "../project.ts"
import { completeInput, formatInput, type TestInput } from "./inputs.ts"

export interface TestReplicaOptions {
  /** The chapters that are switched on. Default: none. */
  readonly chapters?: readonly Chapter[]
  /** The length of a lease, in milliseconds. Default: no leases. */
  readonly lease?: number | null
  readonly voters?: readonly ServerId[]
  readonly saved?: Saved
  readonly compactAt?: number
  readonly limits?: Partial<Limits>
  readonly step?: ReplicaOptions["step"]
  readonly cluster?: Cluster
}

/** A replica under test, and what it has sent to servers and the operator. Every batch is checked against rule 57. */
export class TestReplica extends ReplicaDriver<FullReplica<string>, TestInput, FullOutput<string>> {
  readonly sent: FullMessage[] = []
  readonly operatorTexts: string[] = []
  readonly #options: ReplicaOptions

  /** Starts a follower. By default, it has never run before, and the voters are n1, n2 and n3. */
  constructor(id: ServerId, options: TestReplicaOptions = {}) {
    requireUsable(id, options)
    const { chapters = [], lease, voters = servers(3), saved, compactAt = 1_000_000, cluster = addresses } = options
    const step = options.step ?? stepWith(chapters, lease)

    super(project.startFullReplica<string>(project.startNode(id, saved ?? project.firstSaved(voters))))
    this.#options = { ...generousLimits, ...options.limits, step, cluster, compactAt }
  }

  protected callProject(given: readonly TestInput[]): FullHandled<string> {
    const inputs = given.map((input) => completeInput(input, this))
    const { replica, outputs } = project.handleAll(this.#options, this.replica, inputs)
    assertSavedIfChanged(this.node, replica.node, inputs, outputs)

    for (const output of outputs) {
      if (output.type === "send") this.sent.push(output.message)
      if (output.type === "tell") this.operatorTexts.push(output.text)
    }
    return { replica, outputs }
  }

  protected formatInput(input: TestInput): string {
    return formatInput(input)
  }

  /** The state that must survive a crash. */
  get saved(): Saved {
    return savedOf(this.node)
  }

  /** All replies so far, as a failure shows them: the client, and then the reply. */
  get replyTexts(): readonly string[] {
    return this.replies.map(formatReply)
  }

  /**
   * Lets three heartbeats pass. After each, the follower acknowledges the whole log, and confirms the leader if it was
   * asked to. That commits the waiting writes, and makes the waiting reads readable.
   */
  exchangeHeartbeatsWith(follower: ServerId): void {
    const exchange = () => {
      const outputs = this.advance([heartbeatTimeout])
      const responses: TestInput[] = [successFrom(follower, { matchIndex: "last" })]
      if (this.sent.some(({ type }) => type === "Confirm")) responses.push(confirmResponseFrom(follower))
      return [...outputs, ...this.advance(responses)]
    }

    const describe = () => `3 heartbeatTimeouts, after each of which ${follower} acknowledges all entries and Confirms`
    this.asOneStep(describe, () => [...exchange(), ...exchange(), ...exchange()])
  }

  /** Makes the server the leader: it starts an election, and n2 votes for it if necessary. */
  lead(): this {
    this.handleTogether(minimumElectionTimeout, electionTimeout)
    if (this.node.role !== "leader") this.handle(voteFrom("n2", { voteGranted: true }))
    this.endSetup()
    return this
  }
}

/** Returns n1 as the leader of three, by default in term 1. The only reply it has received so far is n2's vote. */
export function leaderOfThree(options: TestReplicaOptions = {}): TestReplica {
  return new TestReplica("n1", options).lead()
}

/** Returns the leader of a single-server cluster, which commits immediately. */
export function soleLeader(options: TestReplicaOptions = {}): TestReplica {
  return new TestReplica("n1", { voters: ["n1"], ...options }).lead()
}

function requireUsable(id: ServerId, options: TestReplicaOptions): void {
  requireUsage(typeof id === "string", 'new TestReplica("n1", options)')
  requireOnlyFields(options, ["chapters", "lease", "voters", "saved", "compactAt", "limits", "step", "cluster"])
  requireOnlyFields(options.limits ?? {}, Object.keys(generousLimits))
  for (const chapter of options.chapters ?? []) {
    if (!project.chapters.includes(chapter)) failOnSlip(`expected one of the chapters ${project.chapters.join(", ")}`)
  }
}

const savedOf = ({ currentTerm, votedFor, log, snapshot }: Saved): Saved => ({ currentTerm, votedFor, log, snapshot })

const isIdentical = (a: Saved, b: Saved): boolean =>
  a.currentTerm === b.currentTerm && a.votedFor === b.votedFor && a.log === b.log && a.snapshot === b.snapshot

/** Rule 57: a batch that changes the persistent state has one save, as its first output. Any other has none. */
function assertSavedIfChanged(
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
