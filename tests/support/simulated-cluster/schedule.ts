/** Drives a cluster through random events and faults, and checks that it recovers afterwards. */
import { fail, forSeeds, assertTrue, settings, show, requireOnlyFields, requireUsage } from "#suite"
import type { Envelope, Json, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import { leader, logOf, server, servers } from "../raft/build.ts"
import { lastIndex, termAt } from "../reference.ts"
import type { Network } from "./network.ts"
import { Cluster, inTerm, type Stepper } from "./stepped-cluster.ts"
import { Random } from "../../../workshop/lib/random.ts"

/**
 * How servers become leaders: through the project's own elections, or (before project 7) by being appointed by the
 * suite.
 */
type Elections = "project" | "suite"

/** The settings for one *schedule*: a random sequence of events and faults, determined by its seed. */
interface Schedule {
  readonly seed: number
  readonly servers: number
  readonly steps: number
  readonly elections: Elections
  /** Whether to check every few steps that running the features' triggers again changes nothing. */
  readonly checkTriggers?: boolean
}

/** The settings for a series of schedules: the cluster sizes to cycle through, and the number of seeds. */
interface Schedules extends Pick<Schedule, "steps" | "elections"> {
  readonly sizes: readonly [number, ...(readonly number[])]
  readonly seeds: number
}

const stepsBetweenTriggerChecks = 5

/** The heartbeats that a leader is allowed for bringing short logs up to date. */
const maxHeartbeats = 60

/** If more messages than this are in flight, the next event is the loss of a random one. */
const maxInFlight = 50

/** How often each server may time out before `recover` gives up. */
const timeoutsPerServer = 4

/**
 * Drives a cluster through a random schedule: messages are delivered late, in any order, twice or not at all; servers
 * time out and crash, and the network is partitioned. Then all faults end, and the cluster must recover.
 */
export function runSchedule(project: Stepper, schedule: Schedule): Cluster {
  requireUsage(
    schedule.steps > 0 && ["suite", "project"].includes(schedule.elections),
    '`steps`, and `elections`: "suite" or "project"',
  )

  const random = new Random(schedule.seed)
  const names = servers(schedule.servers)
  const oldState = random.chance(0.1) ? longRunningState() : {}
  const nodes = names.map((id) => server(id, { voters: names, ...oldState }))
  const cluster = new Cluster(project, nodes, schedule.elections)

  const elect = (id?: ServerId) =>
    schedule.elections === "suite" ? appointLeader(cluster, random) : cluster.timeout(id ?? random.pick(cluster.ids))

  const runEvent = randomEventRunner(cluster, random, [
    {
      chance: random.pick([6, 12]),
      happen: (stepIndex) => cluster.propose(random.pick(leadersOf(cluster)), someCommand(random, stepIndex)),
    },
    { chance: random.pick([3, 6, 12]), happen: () => elect() },
    {
      chance: random.pick([0, 10]),
      happen: () => cluster.shorten(random.below(cluster.inFlight.length + 1), random.below(3)),
    },
  ])

  for (let stepIndex = 0; stepIndex < schedule.steps; stepIndex++) {
    runEvent(stepIndex)
    if (schedule.checkTriggers && stepIndex % stepsBetweenTriggerChecks === 0) cluster.assertTriggersSettled()
  }

  const hasRecovered = ({ id, currentTerm }: RaftNode): boolean => {
    if (cluster.nodes.some((node) => node.currentTerm > currentTerm)) return false
    cluster.propose(id, "after all faults")
    return commitsEverywhere(cluster, id)
  }
  recover(cluster, elect, hasRecovered, "one leader, and its whole log committed on every server")

  return cluster
}

/** Runs one random schedule for each seed, cycling through the given cluster sizes. */
export function runSchedules(project: Stepper, schedules: Schedules): void {
  requireOnlyFields(schedules, ["sizes", "seeds", "steps", "elections"])
  const { sizes, seeds, steps, elections } = schedules

  const firstSeed = 1000 * sizes[0]
  forSeeds({ first: firstSeed, count: seeds }, (seed) => {
    const size = sizes[seed % sizes.length] ?? sizes[0]
    runSchedule(project, { seed, servers: size, steps, elections })
  })
}

/**
 * The fields of a server in a long-running cluster, for testing that Raft still works after about a thousand terms and
 * entries. If less random testing than usual was asked for (`thoroughness` below 1), the log has only 98 entries, to
 * save time. A few more entries still take it past 100.
 */
export function longRunningState(fullLength = 1_100) {
  const length = settings().thoroughness < 1 ? 98 : fullLength
  // Each term has two entries, and the last term is `fullLength - 1`.
  const terms = Array.from({ length }, (_, i) => fullLength - Math.ceil((length - i) / 2))
  const commitIndex = Math.floor(0.9 * length)
  return { currentTerm: fullLength + 20, log: logOf(...terms), commitIndex, lastApplied: commitIndex }
}

/**
 * Tests that a server catches up after a very long partition. n1 and n2 begin with 1,100 entries and a term above
 * 1,100, while n3 is new and cut off. n1 and n2 then take turns leading for 20 more terms, with one command in each.
 * When the partition heals, n3 must receive the whole log.
 */
export function runLongPartition(project: Stepper, elections: Elections): Cluster {
  const voters = servers(3)
  const oldState = longRunningState()
  const nodes = [server("n1", { voters, ...oldState }), server("n2", { voters, ...oldState }), server("n3", { voters })]
  const cluster = new Cluster(project, nodes, elections)

  cluster.partition("n3")
  for (let left = 20; left > 0; left--) {
    const id = left % 2 === 0 ? "n2" : "n1"
    if (elections === "project") cluster.timeout(id)
    else makeLeader(cluster, id, ["n1", "n2"])
    cluster.settleOrFail()
    cluster.propose(id, `command ${left}`)
    cluster.heartbeatRounds(id, 1)
  }

  cluster.heal()
  makeLogsEqual(cluster)
  return cluster
}

/**
 * Lets the leader n1 replicate its log to all servers, and fails if the logs do not become equal.
 *
 * It first proposes one more command, because a follower removes its surplus entries only when another entry replaces
 * them. Then n1 sends heartbeats, and no message is lost. The number of heartbeats suffices for the slowest correct
 * leader, which moves nextIndex by one with each heartbeat: back through its whole log, and forward again.
 */
export function makeLogsEqual(cluster: Cluster): void {
  cluster.propose("n1", "one more")
  cluster.settleOrFail()

  const rounds = maxHeartbeats + 2 * lastIndex(cluster.node("n1").log)
  for (let round = 0; round < rounds && !cluster.hasEqualLogs(); round++) cluster.heartbeatRounds("n1", 1)

  const terms = cluster.node("n1").log.entries.map(({ term }) => term)
  assertTrue(cluster.hasEqualLogs(), {
    scenario: `one command and ${rounds} heartbeats, with no messages lost\n${cluster.trace()}`,
    expected: `the leader's log on every server: ${show(terms)}`,
    got: cluster.format(),
  })
}

/** Commands that schedules use repeatedly, including values that are easily confused with one another. */
export const edgeCaseCommands: readonly Json[] = [
  "x",
  "5",
  5,
  "",
  0,
  false,
  [],
  {},
  { type: "x" },
  "10",
  "é\n".repeat(200),
]

export const someCommand = (random: Random, stepIndex: number): Json =>
  random.chance(0.5) ? `command ${stepIndex}` : random.pick(edgeCaseCommands)

/** A kind of event. `chance` is the percentage of events that are of this kind. */
export interface EventKind {
  readonly chance: number
  readonly happen: (stepIndex: number) => unknown
}

/**
 * Returns a function that runs one random event per call: messages are delayed, lost and duplicated, servers crash, the
 * network is partitioned, and events of the given kinds happen. Each schedule has its own probabilities, since
 * different mixes reveal different bugs.
 */
export function randomEventRunner(
  cluster: AnyCluster,
  random: Random,
  kinds: readonly EventKind[],
): (stepIndex: number) => void {
  // The probabilities that a message is lost, and that a random message is taken instead of the oldest.
  const loss = random.pick([0.02, 0.1, 0.25])
  const disorder = random.pick([0.1, 0.4])

  const duplicate = () => {
    const maxAge = random.chance(0.5) ? 8 : 80
    cluster.deliverAgain(random.below(maxAge))
  }

  const partitionOrHeal = () => {
    const cutOff = random.chance(0.5) ? cluster.ids.filter(() => random.chance(0.4)) : []
    cluster.partition(...cutOff)
  }

  const all: readonly EventKind[] = [
    ...kinds,
    { chance: random.pick([2, 8]), happen: duplicate },
    { chance: random.pick([5, 10]), happen: () => cluster.heartbeat(random.pick(leadersOf(cluster))) },
    { chance: random.pick([0, 2, 5]), happen: () => cluster.restart(random.pick(cluster.ids)) },
    { chance: random.pick([0, 4, 8]), happen: partitionOrHeal },
  ]

  return (stepIndex) => {
    const { length } = cluster.inFlight
    if (length > maxInFlight) return cluster.lose(random.below(length))

    const kind = pickKind(all, random)
    if (kind) {
      kind.happen(stepIndex)
      return
    }

    const at = random.chance(disorder) ? random.below(length) : 0
    if (random.chance(loss)) cluster.lose(at)
    else cluster.deliver(at)
  }
}

/**
 * Picks a kind of event by its percentage. The percentages add up to less than 100. In the remaining cases this returns
 * `undefined`, and the caller delivers or loses a message.
 */
function pickKind(kinds: readonly EventKind[], random: Random): EventKind | undefined {
  let roll = random.below(100)
  for (const kind of kinds) {
    roll -= kind.chance
    if (roll < 0) return kind
  }
  return undefined
}

type AnyCluster = Network<RaftNode, Envelope> & { restart(id: ServerId): void }

/** All servers that consider themselves the leader; if there are none, all servers. */
export function leadersOf({ nodes, ids }: Pick<AnyCluster, "nodes" | "ids">): readonly ServerId[] {
  const leaders = nodes.filter(({ role }) => role === "leader").map(toId)
  return leaders.length > 0 ? leaders : ids
}

/**
 * Elects a leader as Raft would, without using the project's code. Picks a random majority; of those servers,
 * the one with the most up-to-date log becomes the leader (section 5.4.1).
 */
function appointLeader(cluster: Cluster, random: Random): void {
  const majority = Math.floor(cluster.ids.length / 2) + 1
  const electorate = random.shuffled(cluster.ids).slice(0, majority)

  const [best] = electorate.map((id) => cluster.node(id)).toSorted(mostUpToDateFirst)
  if (best) makeLeader(cluster, best.id, electorate)
}

/** Makes `id` the leader of a new term, with the votes of `electorate` (including its own). */
export function makeLeader(cluster: Cluster, id: ServerId, electorate: readonly ServerId[]): void {
  const term = Math.max(...cluster.nodes.map(({ currentTerm }) => currentTerm)) + 1
  for (const voter of electorate) {
    cluster.replaceState(voter, `enters term ${term}`, inTerm(cluster.node(voter), term))
  }

  const { voters, log, commitIndex, lastApplied } = cluster.node(id)
  cluster.replaceState(id, "is made leader", leader(id, { voters, log, commitIndex, lastApplied, currentTerm: term }))
}

function mostUpToDateFirst(a: RaftNode, b: RaftNode): number {
  const lastTerm = ({ log }: RaftNode) => termAt(log, lastIndex(log)) ?? 0
  return lastTerm(b) - lastTerm(a) || lastIndex(b.log) - lastIndex(a.log)
}

/**
 * Stops all faults, then makes each server time out in turn until there is a leader and `isDone` returns true. Fails if
 * that never happens.
 * @param expected  a description of what `isDone` checks
 */
export function recover(
  cluster: Network<RaftNode, Envelope>,
  timeout: (id: ServerId) => void,
  isDone: (leader: RaftNode) => boolean,
  expected: string,
): void {
  cluster.heal()
  cluster.loseAll()

  for (let round = 0; round < timeoutsPerServer * cluster.ids.length; round++) {
    timeout(cluster.ids[round % cluster.ids.length] ?? "")
    cluster.settleOrFail()
    const leader = cluster.leader()
    if (leader && isDone(leader)) return
  }

  fail("wrong-result", "the cluster never recovered", {
    scenario: `all faults have ended, and every server has timed out four times\n${cluster.trace()}`,
    expected,
    got: cluster.format(),
  })
}

/** Whether the given leader's heartbeats make all logs the same and commit everything. */
function commitsEverywhere(cluster: Cluster, id: ServerId): boolean {
  for (let round = 0; round < maxHeartbeats; round++) {
    cluster.heartbeatRounds(id, 1)
    const { log } = cluster.node(id)
    if (cluster.hasEqualLogs() && cluster.nodes.every(({ commitIndex }) => commitIndex === lastIndex(log))) return true
  }
  return false
}

const toId = ({ id }: { readonly id: ServerId }): ServerId => id
