/** Brings clusters and single servers into a test's starting state, using only events. */
import { failOnSlip } from "#suite"
import type { Log, ServerId, Term } from "../../../../projects/03-planning/contract.ts"
import type { Chapter, Saved } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { appendEntriesFrom } from "../../../support/inputs.ts"
import { logOf, servers } from "../../../support/raft/build.ts"
import { termAt } from "../../../support/reference.ts"
import { project } from "../project.ts"
import { checkedStepWith } from "../random-walks/step-rules.ts"
import { FullCluster } from "./full-cluster.ts"
import { uniqueText } from "./machines.ts"

interface StartOptions {
  readonly currentTerm?: Term
  readonly votedFor?: ServerId | null
  readonly log?: Log
  readonly voters?: readonly ServerId[]
  /** Empty by default, which means that the configuration is not joint. */
  readonly oldVoters?: readonly ServerId[]
  readonly lease?: number | null
  /** The length of snapshots, in characters. */
  readonly snapshotLength?: number
}

export interface N1Options extends StartOptions {
  readonly commitIndex?: number
}

/** Builds a server's persistent state from the options. If the log is compacted, the snapshot gets made-up data. */
export function savedStateWith({
  currentTerm = 5,
  votedFor = null,
  log = logOf(),
  voters = servers(3),
  oldVoters = [],
  snapshotLength = 60,
}: StartOptions = {}): Saved {
  const { index: lastIncludedIndex, term: lastIncludedTerm } = log.base
  const data = lastIncludedIndex === 0 ? "" : uniqueText(`up to ${lastIncludedIndex}`, snapshotLength)
  const snapshot = { lastIncludedIndex, lastIncludedTerm, configuration: { voters, oldVoters }, data }
  return { currentTerm, votedFor, log, snapshot }
}

function clusterOf(
  chapters: readonly Chapter[],
  ids: readonly ServerId[],
  saved: Saved,
  { lease = null, snapshotLength = 60 }: StartOptions,
): FullCluster {
  const step = checkedStepWith(chapters, lease)
  return new FullCluster(ids, { step, snapshotLength, saved: Object.fromEntries(ids.map((id) => [id, saved])) })
}

/** A cluster in which only n1 runs, so no server receives what it sends. */
export function clusterOfN1(chapters: readonly Chapter[], options: N1Options): FullCluster {
  const cluster = clusterOf(chapters, ["n1"], savedStateWith(options), options)
  if (options.commitIndex !== undefined) commitUpTo(cluster, options.commitIndex)
  return cluster
}

/** A cluster of `n` servers led by n1. No message is in flight, and everything is committed. */
export function clusterWithLeader(chapters: readonly Chapter[], n = 3, options: StartOptions = {}): FullCluster {
  const cluster = clusterOf(
    chapters,
    servers(n),
    savedStateWith({ voters: servers(n), ...options, currentTerm: 0 }),
    options,
  )
  cluster.elect("n1")
  cluster.propose("n1", "first")
  cluster.heartbeatRounds("n1", 3)
  return cluster
}

/**
 * A cluster of `n` servers without a leader. Their logs end with the given configuration, and
 * no server knows whether that entry is committed.
 */
export function clusterWithConfiguration(chapters: readonly Chapter[], n: number, options: StartOptions): FullCluster {
  const { voters = servers(n), oldVoters = [] } = options
  const command = { type: "configuration", voters: [...voters], oldVoters: [...oldVoters] }
  const entries = [
    { term: 1, command: null },
    { term: 1, command },
  ]

  const first = project.firstSaved(oldVoters.length > 0 ? oldVoters : servers(n))
  const saved = { ...first, currentTerm: 1, log: { ...first.log, entries } }
  return clusterOf(chapters, servers(n), saved, options)
}

/** Sends n1 a message from its leader, n2, saying that all entries up to `index` are committed. */
function commitUpTo(cluster: FullCluster, index: number): void {
  const node = cluster.node("n1")
  const prevLogTerm = termAt(node.log, index) ?? failOnSlip(`expected a commitIndex within the log, but got ${index}`)
  const heartbeat = appendEntriesFrom("n2", { prevLogIndex: index, prevLogTerm, leaderCommit: index })
  cluster.handle("n1", heartbeat)
}
