// The fuzzer. You can read `ExtendedRaft` as `Raft`. It exists for our tools, which also run Rafts such as project
// 11's.

import type { Json, Message, RaftNode } from "../../projects/03-planning/contract.ts"
import type {
  Action,
  Found,
  Replayed,
  ScheduleOptions,
  Searched,
  SearchOptions,
  Violation,
  World,
} from "../../projects/08-testing/contract.ts"
import { inspect, properties as figure3 } from "./properties.ts"
import { attemptWith } from "../../projects/08-testing/given/attempt.ts"
import { trackCoverage } from "../../projects/08-testing/given/coverage.ts"
import { pick, random, type Random } from "../../projects/08-testing/given/random.ts"
import { lastIndex } from "./log.ts"
import type { ExtendedRaft } from "../../projects/08-testing/given/extensions.ts"
import { act, begin } from "./world.ts"

const attempt = attemptWith(act, inspect)

/** Provided. Runs random schedules, one for each seed from `seed` on, until one of them violates a property. */
export function search({
  raft,
  servers,
  seed,
  schedules = 1_000,
  actions = 250,
  properties = figure3,
  onProgress,
}: SearchOptions): Searched {
  const coverage = trackCoverage(properties)
  let total = { schedules: 0, actions: 0 }
  let found: Found | null = null

  while (total.schedules < schedules && found === null) {
    const options = { raft, servers, seed: seed + total.schedules, length: actions, properties: coverage.properties }
    const { schedule, violation } = runRandomSchedule(options)
    if (violation) found = { seed: options.seed, schedule, violation }

    total = { schedules: total.schedules + 1, actions: total.actions + schedule.actions.length }
    onProgress?.(total)
  }
  return { ...total, found, never: coverage.never() }
}

/**
 * Step 5, rules 20 to 22.
 * Makes up one schedule from its seed, and runs it on a new cluster until it is long enough or breaks a property.
 */
export function runRandomSchedule(options: ScheduleOptions & { readonly raft: ExtendedRaft }): Replayed {
  const { raft, servers, seed, length, properties } = options
  const next = random(seed)
  const mix = drawFaultMix(next)
  // Only our tools pass a Raft with `moreActions`. You can leave `ownAction` out, and always call `choose`.
  const ownAction = raft.moreActions?.(seed)

  const actions: Action[] = []
  let world = begin(raft, servers)
  let violation: Violation | null = null

  while (actions.length < length && violation === null) {
    const action = ownAction?.(world) ?? choose(world, mix, next, actions.length)
    const attempted = attempt(raft, world, action, properties)
    if (attempted === null) continue

    actions.push(action)
    world = attempted.world
    violation = attempted.violation
  }
  return { world, schedule: { servers, actions }, violation }
}

/**
 * The probability of each kind of action. Each schedule draws its own mix (this is swarm testing), because some bugs
 * appear only under certain conditions.
 */
interface FaultMix {
  /** The next four are rates per 100 actions. The remaining actions involve messages. */
  readonly timeout: number
  readonly heartbeat: number
  readonly propose: number
  readonly crash: number
  /** The next three are rates per 100 messages: `entriesLost` is for AppendEntries, `lost` for all others. */
  readonly lost: number
  readonly entriesLost: number
  readonly duplicate: number
  /** The probability that an AppendEntriesResponse is held back in favour of another message. */
  readonly replyDelayed: number
  /** A network partition cuts off the last server while it is fewer than this many entries behind. 0 means never. */
  readonly partitionUntilLag: number
}

/**
 * Step 7, rule 26.
 * Half of the schedules have frequent elections, and the others diverging logs. One in ten also has a partition.
 */
export function drawFaultMix(next: Random): FaultMix {
  const roll = next()
  return roll < 0.5 ? frequentElectionsMix(next) : { ...divergingLogsMix(next), partitionUntilLag: roll < 0.9 ? 0 : 10 }
}

/** Leaders change often. Most messages arrive, but they are delayed, sometimes until a later term. */
function frequentElectionsMix(next: Random): FaultMix {
  const lost = pick([0, 0, 10], next)
  return {
    timeout: pick([4, 8], next),
    heartbeat: pick([5, 10], next),
    propose: pick([5, 10], next),
    crash: pick([0, 0, 2], next),
    lost,
    entriesLost: lost,
    duplicate: pick([0, 2, 20], next),
    replyDelayed: 0,
    partitionUntilLag: 0,
  }
}

/**
 * Entries are lost but votes are not, so logs diverge. Replies to leaders are slow, so many are stale when they arrive.
 */
function divergingLogsMix(next: Random): FaultMix {
  return {
    timeout: pick([4, 6], next),
    heartbeat: pick([2, 5, 10], next),
    propose: pick([8, 12], next),
    crash: 0,
    lost: 0,
    entriesLost: pick([40, 60], next),
    duplicate: pick([10, 30], next),
    replyDelayed: 0.9,
    partitionUntilLag: 0,
  }
}

/** The maximum number of messages in flight. If there are more, the oldest ones are lost. */
const maxInFlight = 30

/**
 * Steps 6 and 7, rules 25 and 26.
 * Draws the next action according to the fault mix. `count` selects the command, if the action is a proposal.
 */
export function choose({ nodes, inFlight }: World, mix: FaultMix, next: Random, count: number): Action {
  const oldest = inFlight[0]
  if (oldest && inFlight.length > maxInFlight) return { type: "drop", message: oldest }

  // Each kind of action has its own range of the numbers from 0 to 100.
  const timeoutsEnd = mix.timeout
  const heartbeatsEnd = timeoutsEnd + mix.heartbeat
  const proposalsEnd = heartbeatsEnd + mix.propose
  const crashesEnd = proposalsEnd + mix.crash

  const roll = next() * 100
  if (roll < timeoutsEnd || !oldest) return { type: "timeout", server: pick(nodes, next).id }
  if (roll < heartbeatsEnd) return { type: "heartbeat", server: someLeader(nodes, next).id }
  if (roll < proposalsEnd) {
    return { type: "propose", server: someLeader(nodes, next).id, command: commandFor(count) }
  }
  if (roll < crashesEnd) return { type: "crash", server: pick(nodes, next).id }

  const message = chooseMessage(inFlight, mix, next)
  if (isPartitioned(nodes, mix, message)) return { type: "drop", message }

  const lost = message.type === "AppendEntries" ? mix.entriesLost : mix.lost
  // The lowest `lost` percent of the rolls become negative. The next `duplicate` percent make a copy.
  const messageRoll = next() * 100 - lost
  if (messageRoll < 0) return { type: "drop", message }
  if (messageRoll < mix.duplicate) return { type: "duplicate", message }
  return { type: "deliver", message }
}

/** Commonly used commands. Clients repeat commands, even committed ones, and some distinct commands look alike. */
const commonCommands: readonly Json[] = ["x", "5", 5, null, "", ["x"], "long ".repeat(20)]

/**
 * Returns a command to propose. An even `count` gives a unique command, so that entries from different leaders differ.
 * An odd one gives one of `commonCommands`.
 */
function commandFor(count: number): Json {
  return count % 2 === 0 ? `c${String(count)}` : (commonCommands[count % commonCommands.length] ?? null)
}

const maxRedraws = 3

/**
 * Picks a message. A reply to a leader is put back with the probability `replyDelayed`, and then another message is
 * drawn.
 */
function chooseMessage(inFlight: readonly Message[], { replyDelayed }: FaultMix, next: Random): Message {
  let message = pick(inFlight, next)
  for (let redraws = 0; redraws < maxRedraws; redraws++) {
    const isPutBack = message.type === "AppendEntriesResponse" && next() < replyDelayed
    if (!isPutBack) break
    message = pick(inFlight, next)
  }
  return message
}

/** Whether a message is to or from the partitioned server: see `FaultMix.partitionUntilLag`. */
function isPartitioned(nodes: readonly RaftNode[], { partitionUntilLag }: FaultMix, { from, to }: Message): boolean {
  const last = nodes.at(-1)
  if (partitionUntilLag === 0 || nodes.length < 3 || !last || ![from, to].includes(last.id)) return false

  const longest = Math.max(...nodes.map(({ log }) => lastIndex(log)))
  return longest - lastIndex(last.log) < partitionUntilLag
}

/** Picks a server that believes it is the leader, or any server if there is none. */
function someLeader(nodes: readonly RaftNode[], next: Random): RaftNode {
  const leaders = nodes.filter(({ role }) => role === "leader")
  return pick(leaders.length > 0 ? leaders : nodes, next)
}
