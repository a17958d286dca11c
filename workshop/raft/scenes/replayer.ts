/** Replays a scene's actions on a Raft, checks each step, and records what it changed. */
import type { Message, RaftEvent, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Action, Raft, Transition, Violation, World } from "../../../projects/08-testing/contract.ts"
import type { BrokenRule, RuleChecker } from "../invariants/rule-checker.ts"
import type { TestingWithInvariants } from "../invariants/with-invariants.ts"
import { isPossible, isProgramNode } from "../program/program-node.ts"
import { checkStep, type Helpers } from "./check-step.ts"
import { countSharedActions, refuseTooManyActions } from "./notation.ts"
import { canArrive, noOutages, outagesAfter, type Outages } from "./outages.ts"
import { freshReadsProperty, hasProject11, readResults } from "../requests/reads.ts"
import { emptyStepRecord, serverOf, type ReplayRequest, type ReplayResponse, type StepRecord } from "./replay.ts"
import { resolveAction, type SceneAction } from "./scene-action.ts"

type ReplayedRaft = Raft & Helpers & { readonly restart?: (before: RaftNode) => RaftNode }

interface WorldWithOutages extends World {
  readonly outages: Outages
  /** Roughly how much memory the replay takes up to here. */
  readonly bytes: number
}

interface Played {
  readonly world: World
  readonly stepRecord: StepRecord
}

/** `step` has returned something that is no state of a server, or that no network could carry. */
export class InvalidResult extends Error {}

/** The project whose `step` is a whole Raft. */
const wholeRaft = 7

/** Each step keeps a whole log and lists all messages in flight, so a replay can grow with the square of its length. */
const maxReplayBytes = 50_000_000
const bytesPerReference = 8

const bytesOfStep = ({ after, sent }: StepRecord, inFlight: readonly Message[]): number =>
  JSON.stringify([after?.log, sent]).length + inFlight.length * bytesPerReference

/** Replays scenes on a Raft. It keeps the last replay, so that a common prefix is not recomputed. */
export class SceneReplayer {
  readonly #tools: TestingWithInvariants
  readonly #raft: ReplayedRaft
  readonly #checker: RuleChecker | undefined
  readonly #freshReads = freshReadsProperty()
  /** The call of `step` in the current action, if there is one. Project 8's tools do not report these two values. */
  #call: { readonly event: RaftEvent; readonly because: readonly string[] } | undefined
  #servers = 0
  #worlds: WorldWithOutages[] = []
  #stepRecords: StepRecord[] = []
  #actions: readonly SceneAction[] = []

  /** @param checker  without it, steps are checked only against the safety properties and the invariants */
  constructor(tools: TestingWithInvariants, raft: ReplayedRaft, checker?: RuleChecker) {
    this.#tools = tools
    this.#checker = checker
    this.#raft = {
      ...raft,
      step: (node, event) => {
        const stepped = raft.step(node, event)
        this.#call = { event, because: stepped.because }
        return stepped
      },
    }
  }

  /** The number of actions replayed so far. If `play` was interrupted, the next action's step never returned. */
  get replayed(): number {
    return this.#stepRecords.length
  }

  respond({ servers, actions }: ReplayRequest): ReplayResponse {
    const stepRecords = this.play(servers, actions)
    return { initial: this.world(0).nodes, stepRecords }
  }

  play(servers: number, actions: readonly SceneAction[]): readonly StepRecord[] {
    refuseTooManyActions(actions.length)

    // A Raft behind `--program` is judged by the history of its whole run, so undoing an action needs a new cluster.
    const goesBack = countSharedActions(actions, this.#actions) < this.#actions.length
    if (servers !== this.#servers || (goesBack && this.world(0).nodes.some(isProgramNode))) {
      this.#worlds = [{ ...this.#tools.begin(this.#raft, servers), outages: noOutages, bytes: 0 }]
      this.#actions = []
    }
    this.#servers = servers

    const reused = Math.min(countSharedActions(actions, this.#actions), this.#stepRecords.length)
    this.#stepRecords.length = reused
    this.#worlds.length = reused + 1

    this.#actions = actions
    for (const action of actions.slice(reused)) this.#append(action)
    return [...this.#stepRecords]
  }

  world(at: number): WorldWithOutages {
    const world = this.#worlds[at]
    if (!world) throw new RangeError(`the scene has no action ${at}`)
    return world
  }

  #append(sceneAction: SceneAction): void {
    const before = this.world(this.replayed)
    const { world, stepRecord } = this.#playSceneAction(sceneAction, before)

    const outages = stepRecord.possible ? outagesAfter(before.outages, sceneAction) : before.outages
    const inFlight = world.inFlight.filter((message) => canArrive(message, outages))

    const bytes = before.bytes + bytesOfStep(stepRecord, inFlight)
    if (bytes > maxReplayBytes) {
      const excess = `its logs and messages take more than ${maxReplayBytes / 1_000_000} MB`
      throw new Error(`this run is too large for the lab: by step ${this.replayed + 1}, ${excess}. Use a shorter run`)
    }

    this.#worlds.push({ ...world, inFlight, outages, bytes })
    this.#stepRecords.push(stepRecord)
  }

  #playSceneAction(sceneAction: SceneAction, world: WorldWithOutages): Played {
    const involvesNoServer = ["start", "partition", "reconnect"].includes(sceneAction.type)
    if (involvesNoServer) return { world, stepRecord: emptyStepRecord }

    const impossible = { world, stepRecord: { ...emptyStepRecord, possible: false } }
    const action = resolveAction(this.#actions, this.replayed, world)
    if (!action || !isPossible(action, world.nodes)) return impossible
    if (world.outages.stopped.includes(serverOf(action))) return impossible

    try {
      return this.#playAction(action, world) ?? impossible
    } catch (error) {
      return { world, stepRecord: { ...emptyStepRecord, broken: asViolation(error) } }
    }
  }

  #playAction(action: Action, world: World): Played | null {
    this.#call = undefined
    const acted = this.#tools.act(this.#raft, world, action)
    if (!acted) return null

    const { transition } = acted
    const removed = action.type === "deliver" || action.type === "drop" ? world.inFlight.indexOf(action.message) : -1
    if (!transition) return { world: acted.world, stepRecord: { ...emptyStepRecord, removed } }

    const stillInFlight = removed === -1 ? world.inFlight.length : world.inFlight.length - 1
    const sent = acted.world.inFlight.slice(stillInFlight)
    requireKnownServers(sent, world)
    return { world: acted.world, stepRecord: { ...this.#recordOf(transition), removed, sent } }
  }

  #recordOf(transition: Transition): StepRecord {
    const { inspect, properties, invariants } = this.#tools
    const staleRead = inspect([this.#freshReads], transition) // it must see even a step that breaks another property

    return {
      ...emptyStepRecord,
      after: transition.after,
      because: this.#call?.because ?? [],
      reads: readResults(transition),
      broken: inspect(properties, transition) ?? staleRead,
      brokenInvariant: inspect(invariants, transition),
      brokenRule: this.#brokenRuleIn(transition),
    }
  }

  #brokenRuleIn({ before, after, effects }: Transition): BrokenRule | null {
    if (!this.#checker || !this.#call || !followsFigure2(before)) return null
    return checkStep(this.#checker, { before, event: this.#call.event, after, effects }, wholeRaft, this.#raft)
  }
}

function requireKnownServers(sent: readonly Message[], { nodes }: World): void {
  for (const { type, from, to } of sent) {
    const unknown = [from, to].find((name) => !nodes.some(({ id }) => id === name))
    if (unknown !== undefined) {
      throw new InvalidResult(`it sent ${type} from "${from}" to "${to}", but no server is called "${unknown}"`)
    }
  }
}

function asViolation(error: unknown): Violation {
  if (error instanceof InvalidResult) return { property: "invalid result", what: error.message }

  const what = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
  return { property: "step throws", what }
}

/** Whether the rules of projects 4 to 7 describe a server. Project 11 changes them, and a program has its own. */
export const followsFigure2 = (node: RaftNode): boolean => !hasProject11(node) && !isProgramNode(node)
