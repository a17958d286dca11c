/**
 * Random schedules for project 11. A schedule is a seeded sequence of random events and faults in a simulated cluster.
 */
import { hasOnlyFields, requireUsage } from "#suite"
import type { Json, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Chapter, FullNode, Saved } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { servers } from "../../../support/raft/build.ts"
import { lastIndex } from "../../../support/reference.ts"
import {
  randomEventRunner,
  leadersOf,
  longRunningState,
  recover,
  someCommand,
  type EventKind,
} from "../../../support/simulated-cluster/schedule.ts"
import { Random } from "../../../../workshop/lib/random.ts"
import { FullCluster, timeOutFirst } from "./full-cluster.ts"
import { configurationUpTo, sortedLists } from "../configurations.ts"
import { configurationFor } from "./every-configuration.ts"
import { project } from "../project.ts"
import { savedStateWith } from "./initial-states.ts"
import { checkedStepWith } from "../random-walks/step-rules.ts"

interface FullSchedule {
  readonly seed: number
  /** The number of initial voters. */
  readonly voters: number
  /** The number of additional servers, which a membership change can add. */
  readonly spare?: number
  /** The number of random events. */
  readonly steps: number
  /** The chapters that are switched on. Default: all. */
  readonly chapters?: readonly Chapter[]
  /** The length of snapshots, in characters. Long ones have several chunks. */
  readonly snapshotLength?: number | undefined
}

/**
 * Drives a cluster through a random schedule, with all the faults from projects 5 to 7. In addition, logs are
 * compacted, the membership changes, clients read and leaders hand over. Then all faults end, and the cluster must
 * recover.
 */
export function runFullSchedule(schedule: FullSchedule): void {
  const fields = ["seed", "voters", "spare", "steps", "chapters", "snapshotLength"]
  const hasKnownChapters = schedule.chapters?.every((chapter) => project.chapters.includes(chapter)) ?? true
  const isUsable = hasOnlyFields(schedule, fields) && schedule.steps > 0 && hasKnownChapters
  requireUsage(isUsable, `runFullSchedule({ ${fields.join(", ")} })`)

  const { seed, voters, spare = 0, steps, chapters = project.chapters, snapshotLength = 60 } = schedule
  const random = new Random(seed)
  const names = servers(voters + spare)
  // One seed in ten starts with long logs.
  const saved =
    seed % 10 === 0 ? savedAfterLongHistory(servers(voters), chapters) : savedAtStart(seed, servers(voters), names)
  const cluster = new FullCluster(names, {
    step: checkedStepWith(chapters),
    voters: servers(voters),
    saved,
    snapshotLength,
  })

  const next = randomEventRunner(cluster, random, eventKindsFor(cluster, random, new Set(chapters)))
  for (let step = 0; step < steps; step++) next(step)

  recover(
    cluster,
    (id) => timeOutFirst(cluster, id),
    ({ id }) => hasLatestTerm(cluster, cluster.node(id)) && catchesUpAndServesRead(cluster, id, chapters),
    "one leader, its whole log committed on every voter, and a read served",
  )
}

function savedAtStart(
  seed: number,
  voters: readonly ServerId[],
  all: readonly ServerId[],
): Readonly<Record<ServerId, Saved>> {
  const saved = savedStateWith({ currentTerm: 0, ...configurationFor(seed, voters) })
  return Object.fromEntries(all.map((id) => [id, saved]))
}

/**
 * Returns the servers' saved states after many terms and commands. The last voter gets no saved state, as if it had
 * been down the whole time. Without fast backtracking, that voter refuses one message for each entry that it lacks, so
 * the log is then shorter, to stay within the time limit.
 */
function savedAfterLongHistory(
  voters: readonly ServerId[],
  chapters: readonly Chapter[],
): Readonly<Record<ServerId, Saved>> {
  const { currentTerm, log } = longRunningState(chapters.includes("backtracking") ? 2_000 : 250)
  const first = project.firstSaved(voters)
  return Object.fromEntries(voters.slice(0, -1).map((id) => [id, { ...first, currentTerm, log }]))
}

/** The possible actions: commands, elections, and the actions that the included chapters add. */
function eventKindsFor(cluster: FullCluster, random: Random, included: ReadonlySet<Chapter>): readonly EventKind[] {
  // A `chance` is a percentage of all events. Each schedule picks one of the listed values.
  const ifIncluded = (chapter: Chapter, ...choices: readonly number[]): number =>
    included.has(chapter) ? random.pick(choices) : 0
  const anyServer = () => random.pick(cluster.ids)
  const leader = () => random.pick(leadersOf(cluster))

  return [
    { chance: random.pick([6, 12]), happen: (step) => propose(cluster, random, someCommand(random, step)) },
    { chance: random.pick([2, 5, 10]), happen: () => cluster.handle(anyServer(), { type: "electionTimeout" }) },
    {
      chance: ifIncluded("prevote", 4, 10),
      happen: () => cluster.handle(anyServer(), { type: "minimumElectionTimeout" }),
    },
    { chance: ifIncluded("snapshots", 1, 4), happen: () => compact(cluster, random) },
    { chance: ifIncluded("reads", 2, 6), happen: () => cluster.read(leader()) },
    {
      chance: ifIncluded("membership", 1, 4),
      happen: () => cluster.handle(leader(), { type: "changeMembership", voters: randomVoters(cluster, random) }),
    },
    {
      chance: ifIncluded("transfer", 0, 3),
      happen: () => cluster.handle(leader(), { type: "transferLeadership", to: anyServer() }),
    },
  ]
}

function propose(cluster: FullCluster, random: Random, command: Json): void {
  const id = random.pick(leadersOf(cluster))
  if (random.chance(0.7)) cluster.propose(id, command)
  else cluster.handle(id, { type: "proposeAll", commands: [command, command] })
}

function compact(cluster: FullCluster, random: Random): void {
  const { id, lastApplied, log } = cluster.node(random.pick(cluster.ids))
  if (lastApplied <= log.base.index) return

  const entriesKept = random.below(Math.min(3, lastApplied - log.base.index))
  cluster.compact(id, lastApplied - entriesKept)
}

function randomVoters({ ids }: FullCluster, random: Random): readonly ServerId[] {
  const chosen = ids.filter(() => random.chance(0.6))
  return chosen.length > 0 ? chosen : [random.pick(ids)]
}

/** Whether `leader`'s term is at least as high as every voter's. */
function hasLatestTerm(cluster: FullCluster, leader: FullNode): boolean {
  const voters = new Set([...leader.voters, ...leader.oldVoters])
  return cluster.nodes.every(({ id, currentTerm }) => !voters.has(id) || currentTerm <= leader.currentTerm)
}

/** Whether the leader `id` can bring all voters up to date, and then serve a read. */
function catchesUpAndServesRead(cluster: FullCluster, id: ServerId, chapters: readonly Chapter[]): boolean {
  let maxRounds = 60
  let lowestSum = Infinity
  let highestSum = 0
  for (let round = 0; round < maxRounds; round++) {
    // Allow one more round whenever the leader has lowered a nextIndex. The student's project 5 may go back by only one
    // entry for each heartbeat, which is slow but correct.
    const nextIndexSum = Object.values(cluster.node(id).nextIndex).reduce((sum, next) => sum + next, 0)
    if (nextIndexSum < lowestSum) {
      lowestSum = nextIndexSum
      maxRounds++
    }

    // Likewise whenever a follower has confirmed more, since project 5 may send only one entry with each heartbeat.
    const matchIndexSum = Object.values(cluster.node(id).matchIndex).reduce((sum, match) => sum + match, 0)
    if (matchIndexSum > highestSum) {
      highestSum = matchIndexSum
      maxRounds++
    }

    // A leader that has left the cluster steps down, and another must be elected.
    if (cluster.node(id).role !== "leader") return false

    // If the leader refuses the proposal, a transfer is in progress. An election timeout ends the transfer.
    if (round === 0 && !acceptsProposal(cluster, id)) cluster.handle(id, { type: "electionTimeout" })
    cluster.heartbeatRounds(id, 1)

    const isChanging = chapters.includes("membership") && cluster.node(id).oldVoters.length > 0
    if (!isChanging && haveVotersCaughtUp(cluster, cluster.node(id))) {
      return !chapters.includes("reads") || servesRead(cluster, id)
    }
  }
  return false
}

function acceptsProposal(cluster: FullCluster, id: ServerId): boolean {
  return cluster.propose(id, "after all faults").some(({ type }) => type === "accepted")
}

function haveVotersCaughtUp(cluster: FullCluster, { log, voters, oldVoters, role }: FullNode): boolean {
  const members = cluster.nodes.filter(({ id }) => voters.includes(id) || oldVoters.includes(id))
  const haveCommittedAll = members.every(
    (node) => lastIndex(node.log) === lastIndex(log) && node.commitIndex === lastIndex(log),
  )
  const configurations = new Set(
    members.map((node) => JSON.stringify(sortedLists(configurationUpTo(node).configuration))),
  )
  return role === "leader" && haveCommittedAll && configurations.size === 1
}

function servesRead(cluster: FullCluster, id: ServerId): boolean {
  cluster.read(id)
  const read = cluster.reads
  cluster.settleOrFail()
  cluster.heartbeatRounds(id, 2)
  return cluster.machines.readResults.get(read) === "readable"
}
