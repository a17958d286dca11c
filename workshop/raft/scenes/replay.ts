/**
 * Replays a scene's actions on a Raft, and records what each action changed. One action is one "step", and `at` is
 * always an index into the actions or the states.
 */
import type { Entry, Log, Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Action, Raft, Violation, World } from "../../../projects/08-testing/contract.ts"
import { pick, random } from "../../../projects/08-testing/given/random.ts"
import type { TestingWithInvariants } from "../loader/with-invariants.ts"
import { moreActions } from "../program/more-actions.ts"
import { isPossible, isProgramNode } from "../program/program-node.ts"
import { hasProject11, readResults, staleRead, type ReadResult } from "./reads.ts"
import { countSharedActions } from "./action-tree.ts"
import { resolveAction, toSceneAction, isNewProposal, type SceneAction } from "./scene-action.ts"

/** What one action changed. */
export interface StepRecord {
  /** False if no such message is in flight, or if a Raft behind `--program` does not allow the action. */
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
}

/** The cluster after an action. */
export interface ClusterState {
  readonly nodes: readonly RaftNode[]
  readonly inFlight: readonly Message[]
  /**
   * The last action, and the record of what it changed. Both are `null` at the start, and `action` is also `null` if
   * the action was impossible.
   */
  readonly action: Action | null
  readonly stepRecord: StepRecord | null
}

export interface ReplayRequest {
  readonly servers: number
  readonly actions: readonly SceneAction[]
  /** The seed for `next`. */
  readonly seed: number
}

/** A replay as it is sent to the page: only the changes, since hundreds of messages may be in flight. */
export interface ReplayResponse {
  readonly initial: readonly RaftNode[]
  readonly stepRecords: readonly StepRecord[]
  /** A random action that could follow. */
  readonly next: SceneAction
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
}

type Restart = (before: RaftNode) => RaftNode

/**
 * The probabilities for a random suggestion: that it is one of project 11's requests, and that a proposal repeats the
 * last command.
 */
const chances = { project11Request: 0.15, repeatedCommand: 0.5 }

/** Replays scenes on a Raft. It keeps the last replay, so that a common prefix is not recomputed. */
export class SceneReplayer {
  readonly #tools: TestingWithInvariants
  readonly #raft: Raft
  #because: readonly string[] = []
  #servers = 0
  #worlds: World[] = []
  #stepRecords: StepRecord[] = []
  #actions: readonly SceneAction[] = []

  constructor(tools: TestingWithInvariants, raft: Raft & { readonly restart?: Restart }) {
    this.#tools = tools
    this.#raft = {
      initialNode: (id, voters) => raft.initialNode(id, voters),
      ...(raft.restart && { restart: raft.restart }),
      step: (node, event) => {
        const stepped = raft.step(node, event)
        this.#because = stepped.because
        return stepped
      },
    }
  }

  /** The number of actions replayed so far. If `play` was interrupted, the next action's step never returned. */
  get replayed(): number {
    return this.#stepRecords.length
  }

  respond({ servers, actions, seed }: ReplayRequest): ReplayResponse {
    const stepRecords = this.play(servers, actions)
    return { initial: this.world(0).nodes, stepRecords, next: this.#suggest(seed) }
  }

  play(servers: number, actions: readonly SceneAction[]): readonly StepRecord[] {
    // A Raft behind `--program` is judged by the history of its whole run, so undoing an action needs a new cluster.
    const goesBack = countSharedActions(actions, this.#actions) < this.#actions.length
    if (servers !== this.#servers || (goesBack && this.world(0).nodes.some(isProgramNode))) {
      this.#worlds = [this.#tools.begin(this.#raft, servers)]
      this.#actions = []
    }
    this.#servers = servers

    const reused = Math.min(countSharedActions(actions, this.#actions), this.#stepRecords.length)
    this.#stepRecords.length = reused
    this.#worlds.length = reused + 1

    this.#actions = actions
    for (let at = reused; at < actions.length; at++) this.#stepRecords.push(this.#playAction(at))
    return [...this.#stepRecords]
  }

  world(at: number): World {
    const world = this.#worlds[at]
    if (!world) throw new RangeError(`the scene has no action ${at}`)
    return world
  }

  #playAction(at: number): StepRecord {
    const world = this.world(at)
    const action = resolveAction(this.#actions, at, world)
    this.#because = []
    this.#worlds.push(world) // stays as the next world if the action is impossible or throws

    try {
      if (!action || !isPossible(action, world.nodes)) return { ...emptyStepRecord, possible: false }
      const acted = this.#tools.act(this.#raft, world, action)
      if (!acted) return { ...emptyStepRecord, possible: false }

      this.#worlds[at + 1] = acted.world
      const { transition } = acted
      const removed = action.type === "deliver" || action.type === "drop" ? world.inFlight.indexOf(action.message) : -1
      if (!transition) return { ...emptyStepRecord, removed }

      const { inspect, properties, invariants } = this.#tools
      const stillInFlight = removed === -1 ? world.inFlight.length : world.inFlight.length - 1
      const sent = acted.world.inFlight.slice(stillInFlight)
      return {
        possible: true,
        after: transition.after,
        removed,
        sent,
        because: this.#because,
        reads: readResults(transition),
        broken: inspect(properties, transition) ?? staleRead(transition, (read) => this.#committedBefore(read, at)),
        brokenInvariant: inspect(invariants, transition),
      }
    } catch (error) {
      const what = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
      return { ...emptyStepRecord, broken: { property: "step throws", what } }
    }
  }

  /**
   * The highest index committed before a read arrived.
   * @param read  its number. Read N is sent by the scene's Nth `read` action
   * @param now  the current action, which counts as the arrival if there is no such action
   */
  #committedBefore(read: number, now: number): number {
    const actions = this.#actions.slice(0, now + 1)
    const arrivals = [...actions.keys()].filter((at) => actions[at]?.type === "read")
    return this.world(arrivals[read - 1] ?? now).history.committed.length
  }

  /** Returns a random action that is possible next. */
  #suggest(seed: number): SceneAction {
    const world = this.world(this.#actions.length)
    const next = random(seed + this.#actions.length)

    const leaders = world.nodes.filter((node) => node.role === "leader" && hasProject11(node))
    if (leaders.length > 0 && next() < chances.project11Request) {
      const type = pick(["members", "compact", "read"] as const, next)
      return { type, server: pick(leaders, next).id }
    }

    const programAction = moreActions(seed + this.#actions.length)(world)
    if (programAction && isPossible(programAction, world.nodes)) return toSceneAction(programAction, world)

    let action = this.#tools.suggest(world, next)
    while (!isPossible(action, world.nodes)) action = this.#tools.suggest(world, next)

    const hasProposed = this.#actions.some(isNewProposal)
    if (action.type === "propose" && hasProposed && next() < chances.repeatedCommand) {
      return { type: "repeat", server: action.server }
    }
    return toSceneAction(action, world)
  }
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
  const states: ClusterState[] = [{ nodes, inFlight, action: null, stepRecord: null }]

  for (const [at, stepRecord] of stepRecords.entries()) {
    const action = stepRecord.possible ? resolveAction(actions, at, { nodes, inFlight }) : null
    nodes = nodes.map((node) => (node.id === stepRecord.after?.id ? stepRecord.after : node))
    inFlight = [...inFlight.filter((_, i) => i !== stepRecord.removed), ...stepRecord.sent]
    states.push({ nodes, inFlight, action, stepRecord })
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

/** Whether the last action is interesting: a new leader, a commit, a truncated log, or a violation. */
export function isNotable(states: readonly ClusterState[]): boolean {
  const [before, now] = states.slice(-2)
  if (now?.stepRecord?.broken) return true
  return (now?.nodes ?? []).some(({ role, commitIndex, log }, i) => {
    const was = before?.nodes[i]
    if (!was || lastIndex(log) < lastIndex(was.log)) return true
    return role === "leader" && (was.role !== role || commitIndex > was.commitIndex)
  })
}

export const lastIndex = ({ base, entries }: Log): number => base.index + entries.length

export const entryAt = ({ base, entries }: Log, index: number): Entry | undefined => entries[index - base.index - 1]

export const lastTerm = ({ base, entries }: Log): number => (entries.at(-1) ?? base).term
