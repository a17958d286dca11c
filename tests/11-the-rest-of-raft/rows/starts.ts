import type { Log, ServerId, Term } from "../../../projects/03-planning/contract.ts"
import type { Chapter, Saved } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { endOf, logOf, servers, termIn, vote } from "../../raft/build.ts"
import { fieldOf, natural, phrasesOf } from "../../raft/notation.ts"
import type { Kind } from "./every-configuration.ts"
import { FullCluster } from "../clusters/full-cluster.ts"
import { textOf } from "../clusters/machines.ts"
import { handleText } from "./notation.ts"
import { project } from "../project.ts"
import { checkedStepWith } from "../walks/step-rules.ts"

/** Brings clusters and single servers into a check's starting state, using only events. */

export interface Past {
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

/** The persistent state of a server with the given history. */
export function savedAs({
  currentTerm = 5,
  votedFor = null,
  log = logOf(),
  voters = servers(3),
  oldVoters = [],
  snapshotLength = 60,
}: Past = {}): Saved {
  const { index: lastIncludedIndex, term: lastIncludedTerm } = log.base
  const data = lastIncludedIndex === 0 ? "" : textOf(`up to ${lastIncludedIndex}`, snapshotLength)
  const snapshot = { lastIncludedIndex, lastIncludedTerm, configuration: { voters, oldVoters }, data }
  return { currentTerm, votedFor, log, snapshot }
}

function clusterOf(
  chapters: readonly Chapter[],
  ids: readonly ServerId[],
  saved: Saved,
  { lease = null, snapshotLength = 60 }: Past,
): FullCluster {
  const step = checkedStepWith(chapters, lease)
  return new FullCluster(ids, { step, snapshotLength, saved: Object.fromEntries(ids.map((id) => [id, saved])) })
}

/** A cluster of `n` servers led by n1. No message is in flight, and everything is committed. */
export function led(chapters: readonly Chapter[], n = 3, past: Past = {}): FullCluster {
  const cluster = clusterOf(chapters, servers(n), savedAs({ voters: servers(n), ...past, currentTerm: 0 }), past)
  cluster.elect("n1")
  cluster.propose("n1", "first")
  cluster.beat("n1", 3)
  return cluster
}

/**
 * `n` servers without a leader. Their logs end with the given configuration, and no server knows whether it is
 * committed.
 */
function configured(chapters: readonly Chapter[], n: number, past: Past): FullCluster {
  const { voters = servers(n), oldVoters = [] } = past
  const command = { type: "configuration", voters: [...voters], oldVoters: [...oldVoters] }
  const entries = [null, command].map((each) => ({ term: 1, command: each }))
  const first = project.firstSaved(oldVoters.length > 0 ? oldVoters : servers(n))
  const saved = { ...first, currentTerm: 1, log: { ...first.log, entries } }
  return clusterOf(chapters, servers(n), saved, past)
}

const keywords = [
  "n1",
  "leads",
  "configured",
  "lease",
  "snapshotLength",
  "undisturbed",
  "asking",
  "elected",
  "flowing",
] as const

/** Builds the cluster described by a row's first cell (see `rows.ts`), optionally in another kind of configuration. */
export function startOf(chapters: readonly Chapter[], text: string, kind?: Kind): FullCluster {
  const phrases = phrasesOf(text)
  const given = new Map(phrases)
  const fields = phrases
    .filter(([name]) => !keywords.some((each) => each === name))
    .map((each) => fieldOf(each, keywords))
  const number = (name: (typeof keywords)[number]) => (given.has(name) ? natural(given.get(name)?.[0]) : undefined)
  const lease = number("lease")
  const snapshotLength = number("snapshotLength")
  const n = number("leads")
  const past = Object.assign({}, ...fields, lease && { lease }, snapshotLength !== undefined && { snapshotLength })
  if (kind) Object.assign(past, kind.of(past.voters ?? servers(n ?? 3)))
  if (n !== undefined) return led(chapters, n, past)
  if (given.has("configured")) return configured(chapters, number("configured") ?? 0, past)
  const cluster = clusterOf(chapters, ["n1"], savedAs(past), past) // n1 on its own: no server receives what it sends
  if ("commitIndex" in past) commitUpTo(cluster, natural(given.get("commitIndex")?.[0]))
  if (/undisturbed|asking/.test(text)) cluster.handle("n1", { type: "minimumElectionTimeout" })
  if (/asking|elected|flowing/.test(text)) cluster.handle("n1", { type: "electionTimeout" })
  if (/elected|flowing/.test(text)) voteFor(cluster)
  if (given.has("flowing")) flow(cluster, given.get("flowing") ?? [])
  return cluster
}

/** Sends n1 a message from its leader, n2, saying that all entries up to `index` are committed. */
function commitUpTo(cluster: FullCluster, index: number): void {
  const position = `${index}/${termIn(cluster.node("n1").log, index)}`
  handleText(cluster, "n1", `AppendEntries, prevLog ${position}, leaderCommit ${index}`)
}

/** Makes all other servers vote for n1. */
function voteFor(cluster: FullCluster): void {
  const { voters, oldVoters, currentTerm } = cluster.node("n1")
  for (const id of new Set([...voters, ...oldVoters].toSorted())) {
    if (id !== "n1") cluster.handle("n1", vote(id, "n1", currentTerm))
  }
}

/** Has the given followers acknowledge n1's whole log, then sends them one more entry, which stays unacknowledged. */
function flow(cluster: FullCluster, followers: readonly ServerId[]): void {
  for (const id of followers) {
    const { nextIndex, log } = cluster.node("n1")
    // The probe comes before the leader's own entry, if it has one.
    for (const index of new Set([(nextIndex[id] ?? 1) - 1, endOf(log)])) {
      handleText(cluster, "n1", `success ${index}, from ${id}`)
    }
  }
  cluster.propose("n1", "first")
  cluster.heartbeat("n1")
}
