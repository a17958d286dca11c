/** Brings clusters and single servers into a test's starting state, using only events. */
import { failOnSlip } from "#suite"
import type { Log, ServerId, Term } from "../../../../projects/03-planning/contract.ts"
import type { Chapter, Saved } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { logOf, servers, vote } from "../../../support/raft/build.ts"
import { lastIndex, termAt } from "../../../support/reference.ts"
import { appendEntriesFrom } from "../../../support/inputs.ts"
import { fieldOf } from "../../../support/tables/notation.ts"
import {
  natural,
  phrasesOf,
  type Phrase,
  readWords,
  requireDistinct,
  serverId,
  unreadable,
} from "../../../support/tables/words.ts"
import type { ConfigurationKind } from "./every-configuration.ts"
import { FullCluster } from "./full-cluster.ts"
import { uniqueText } from "./machines.ts"
import { handleText } from "../rows/notation.ts"
import { project } from "../project.ts"
import { checkedStepWith } from "../random-walks/step-rules.ts"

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
 * Builds the cluster for `configured n`: `n` servers without a leader. Their logs end with the given configuration, and
 * no server knows whether that entry is committed.
 */
function clusterWithConfiguration(chapters: readonly Chapter[], n: number, options: StartOptions): FullCluster {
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

/** The words that say in which state a cluster starts. `rows.ts` explains each. */
const states = ["n1", "leads", "configured", "leaderSilent", "inPreVote", "elected", "replicating"]

/** The fields and settings that a row's first cell may have with each state. Any other would be ignored. */
function optionsFor(state: string): readonly string[] {
  const common = ["voters", "oldVoters", "lease", "snapshotLength"]
  if (state === "leads" || state === "configured") return common
  return [...common, "servers", "log", "currentTerm", "votedFor", "commitIndex"]
}

/** Collects the fields and settings in a row's first cell. */
function parseOptions(phrases: readonly Phrase[], state: string): N1Options {
  const allowed = optionsFor(state)
  const parts = phrases.map((phrase) => {
    if (!allowed.includes(phrase.name))
      unreadable(phrase.name, `${allowed.join(", ")}, and one of ${states.join(", ")}`)

    const isSetting = phrase.name === "lease" || phrase.name === "snapshotLength"
    return isSetting ? { [phrase.name]: numberIn(phrase) } : fieldOf(phrase)
  })
  requireDistinct(parts.flatMap((part) => Object.keys(part)))

  const options = {}
  for (const part of parts) Object.assign(options, part)
  return options
}

const numberIn = (phrase: Phrase): number => readWords(phrase, (words) => words.take(natural))

/**
 * Builds the cluster that `text` describes, in the notation of a row's first cell (see `rows.ts`). With `kind`, the
 * cluster gets that kind of configuration instead of a plain list of voters.
 */
export function clusterFromText(chapters: readonly Chapter[], text: string, kind?: ConfigurationKind): FullCluster {
  const phrases = phrasesOf(text)
  const state = phrases.find(({ name }) => states.includes(name)) ?? { name: "n1", values: [] }
  const others = phrases.filter((phrase) => phrase !== state)

  const clusterSize = state.name === "leads" ? numberIn(state) : undefined
  const options = parseOptions(others, state.name)
  if (kind) Object.assign(options, kind.of(options.voters ?? servers(clusterSize ?? 3)))

  if (clusterSize !== undefined) return clusterWithLeader(chapters, clusterSize, options)
  if (state.name === "configured") return clusterWithConfiguration(chapters, numberIn(state), options)

  const cluster = clusterOfN1(chapters, options)

  // Deliver the events that lead to the requested state. For example, `replicating` needs an election first.
  if (/leaderSilent|inPreVote/.test(state.name)) cluster.handle("n1", { type: "minimumElectionTimeout" })
  if (/inPreVote|elected|replicating/.test(state.name)) cluster.handle("n1", { type: "electionTimeout" })
  if (/elected|replicating/.test(state.name)) grantAllVotes(cluster)

  const followers = readWords(state, (words) => (state.name === "replicating" ? words.takeList(serverId) : undefined))
  if (followers) startReplicating(cluster, followers)
  return cluster
}

/** Sends n1 a message from its leader, n2, saying that all entries up to `index` are committed. */
function commitUpTo(cluster: FullCluster, index: number): void {
  const node = cluster.node("n1")
  const prevLogTerm = termAt(node.log, index) ?? failOnSlip(`expected a commitIndex within the log, but got ${index}`)
  const heartbeat = appendEntriesFrom("n2", { prevLogIndex: index, prevLogTerm, leaderCommit: index })
  cluster.handle("n1", heartbeat.addressedTo({ node }))
}

/** Makes all other servers vote for n1. */
export function grantAllVotes(cluster: FullCluster): void {
  const { voters, oldVoters, currentTerm } = cluster.node("n1")
  for (const id of new Set([...voters, ...oldVoters].toSorted())) {
    if (id !== "n1") cluster.handle("n1", vote({ from: id, to: "n1", term: currentTerm }))
  }
}

/** Has the given followers acknowledge n1's whole log, then sends them one more entry, which stays unacknowledged. */
function startReplicating(cluster: FullCluster, followers: readonly ServerId[]): void {
  for (const id of followers) {
    const { nextIndex, log } = cluster.node("n1")
    // Acknowledge the first heartbeat, and then the entry that n1 may have appended on being elected.
    const probedIndex = (nextIndex[id] ?? 1) - 1
    for (const index of new Set([probedIndex, lastIndex(log)])) {
      handleText(cluster, "n1", `success ${index}, from ${id}`)
    }
  }

  cluster.propose("n1", "first")
  cluster.heartbeat("n1")
}
