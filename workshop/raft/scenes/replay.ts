/**
 * A replay of a scene: what each action changed, and the cluster's state after it. One action is one "step", and `at`
 * is always an index into the actions or the states. `replayer.ts` makes the replay.
 */
import type { Entry, Log, Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Action, Violation } from "../../../projects/08-testing/contract.ts"
import type { BrokenRule } from "../invariants/rule-checker.ts"
import { canArrive, noOutages, outagesAfter, type Outages } from "./outages.ts"
import type { ReadResult } from "../requests/reads.ts"
import { resolveAction, type SceneAction } from "./scene-action.ts"

/** What one action changed. */
export interface StepRecord {
  /** False if no such message is in flight, the server is stopped, or a Raft behind `--program` rules it out. */
  readonly possible: boolean
  /** The new state of the server that acted. */
  readonly after: RaftNode | null
  /** The index of the message removed from `inFlight`, or -1 if none was removed. */
  readonly removed: number
  readonly sent: readonly Message[]
  /** The guards, handlers and triggers that applied. */
  readonly because: readonly string[]
  readonly reads: readonly ReadResult[]
  /** The property that the action violates: one of Figure 3, or Fresh Reads. */
  readonly broken: Violation | null
  /** The invariant (see project 8's `invariants.ts`) that the action breaks. This often leads to a violation later. */
  readonly brokenInvariant: Violation | null
  /** The rule of projects 4 to 7 that the step breaks. Always `null` if the replay has no `RuleChecker`. */
  readonly brokenRule: BrokenRule | null
}

/** The cluster after an action. */
export interface ClusterState {
  readonly nodes: readonly RaftNode[]
  readonly inFlight: readonly Message[]
  readonly outages: Outages
  /**
   * The last action, and the record of what it changed. Both are `null` at the start. `action` is also `null` if the
   * action was impossible, or if no server took part in it.
   */
  readonly action: Action | null
  readonly stepRecord: StepRecord | null
  /** The last action as the scene has it. */
  readonly sceneAction?: SceneAction | undefined
  /** In the run of a test: what the test did, if that is something which no scene can do. */
  readonly testAction?: string | undefined
}

export interface ReplayRequest {
  readonly servers: number
  readonly actions: readonly SceneAction[]
}

/** A replay as it is sent to the page: only the changes, since hundreds of messages may be in flight. */
export interface ReplayResponse {
  readonly initial: readonly RaftNode[]
  readonly stepRecords: readonly StepRecord[]
}

export interface Replay {
  readonly actions: readonly SceneAction[]
  /** The initial state, followed by the state after each action. */
  readonly states: readonly ClusterState[]
}

export const emptyStepRecord: StepRecord = {
  possible: true,
  after: null,
  removed: -1,
  sent: [],
  because: [],
  reads: [],
  broken: null,
  brokenInvariant: null,
  brokenRule: null,
}

/**
 * Returns the cluster's initial state, followed by its state after each action.
 * @param nodes  the servers' initial states
 */
export function statesFromRecords(
  nodes: readonly RaftNode[],
  stepRecords: readonly StepRecord[],
  actions: readonly SceneAction[],
): readonly ClusterState[] {
  let inFlight: readonly Message[] = []
  let outages = noOutages
  const states: ClusterState[] = [{ nodes, inFlight, outages, action: null, stepRecord: null }]

  for (const [at, stepRecord] of stepRecords.entries()) {
    const sceneAction = actions[at]
    const action = stepRecord.possible ? resolveAction(actions, at, { nodes, inFlight }) : null
    nodes = withNode(nodes, stepRecord.after)
    if (sceneAction && stepRecord.possible) outages = outagesAfter(outages, sceneAction)

    const remaining = inFlight.filter((_, i) => i !== stepRecord.removed)
    inFlight = [...remaining, ...stepRecord.sent].filter((message) => canArrive(message, outages))
    states.push({ nodes, inFlight, outages, action, stepRecord, sceneAction })
  }
  return states
}

/**
 * Returns the index of the first state that violates a property or, failing that, the first that breaks an invariant;
 * otherwise -1.
 */
export function firstViolation(states: readonly ClusterState[]): number {
  const index = states.findIndex(({ stepRecord }) => stepRecord?.broken)
  return index === -1 ? states.findIndex(({ stepRecord }) => stepRecord?.brokenInvariant) : index
}

export const violationOf = (state: ClusterState | undefined): Violation | null =>
  state?.stepRecord?.broken ?? state?.stepRecord?.brokenInvariant ?? null

/** The message that an action delivers, if any. */
export const deliveredMessage = (action: Action | null | undefined): Message | null =>
  action?.type === "deliver" || action?.type === "duplicate" ? action.message : null

/** The server at which an action happens. */
export const serverOf = (action: Action): string => ("message" in action ? action.message.to : action.server)

export const lastIndex = ({ base, entries }: Log): number => base.index + entries.length

export const entryAt = ({ base, entries }: Log, index: number): Entry | undefined => entries[index - base.index - 1]

export const lastTerm = ({ base, entries }: Log): number => (entries.at(-1) ?? base).term

/** The number of votes or copies that make a majority. */
export const majorityOf = ({ voters }: RaftNode): number => Math.floor(voters.length / 2) + 1

export const withNode = (nodes: readonly RaftNode[], changed: RaftNode | null): readonly RaftNode[] =>
  nodes.map((node) => (node.id === changed?.id ? changed : node))
