/** The states in which a scenario can start. A start can be used many times, since each use builds a new cluster. */
import { requireUsage, requireOnlyFields } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Chapter, Configuration } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { electionTimeout, successFrom } from "../../../support/inputs.ts"
import { servers, vote } from "../../../support/raft/build.ts"
import { lastIndex } from "../../../support/reference.ts"
import type { ScenarioFacts } from "../clusters/every-configuration.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import { clusterOfN1, clusterWithConfiguration, clusterWithLeader, type N1Options } from "../clusters/initial-states.ts"
import { minimumElectionTimeout } from "../inputs.ts"
import { requireChapters } from "./usage.ts"

export interface Start {
  readonly facts: Omit<ScenarioFacts, "anotherMayLead" | "mayBypassN2">
  readonly build: (configuration?: Configuration) => FullCluster
}

/** A start that names its `voters` or `oldVoters` is not repeated in other configurations. */
interface CommonOptions extends Pick<N1Options, "voters" | "oldVoters" | "lease" | "snapshotLength"> {
  /** The chapters of the student's code that are switched on. */
  readonly chapters: readonly Chapter[]
  /** The number of servers, which are all voters by default. */
  readonly servers?: number
}

// ---- Only n1 runs, and the test writes the messages of the others. By default, those are n2 and n3. ----

type ServerOptions = CommonOptions & N1Options

/** n1 is a follower that has just started, by default in term 5 with an empty log. */
export function follower(options: ServerOptions): Start {
  requireOptions(options, ["log", "currentTerm", "votedFor", "commitIndex"])
  requireUsage(options.servers === undefined || options.voters === undefined, "`servers` or `voters`, but not both")
  const facts = factsOf(options)

  return {
    facts: { ...facts, countsMajorities: false },
    build: (configuration) =>
      clusterOfN1(options.chapters, { voters: servers(facts.size), ...options, ...configuration }),
  }
}

/** Like `follower`, but n1 has not heard from a leader for the minimum election timeout. */
export function followerOfSilentLeader(options: ServerOptions): Start {
  return continued(follower(options), (cluster) => cluster.handle("n1", minimumElectionTimeout))
}

/** Like `follower`, but n1 has timed out and sent its PreVotes. */
export function followerInPreVote(options: ServerOptions): Start {
  return campaigning(followerOfSilentLeader(options))
}

/** Like `follower`, but n1 has just been elected, by default in term 6. No follower has answered its heartbeat yet. */
export function newLeader(options: ServerOptions): Start {
  const candidate = campaigning(follower({ ...options, currentTerm: (options.currentTerm ?? 6) - 1 }))
  return continued(candidate, grantAllVotes)
}

/**
 * Like `newLeader`, but the followers in `replicatingTo` have acknowledged the whole `log`, and so are in the replicate
 * state. Then n1 has appended one more entry, which is in flight to them.
 */
export function busyLeader({
  replicatingTo,
  ...options
}: ServerOptions & { readonly replicatingTo: readonly ServerId[] }): Start {
  requireUsage(Array.isArray(replicatingTo), '`replicatingTo`, such as ["n2"]')

  return continued(newLeader(options), (cluster) => {
    for (const id of replicatingTo) acknowledgeLog(cluster, id)
    cluster.propose("n1", "first")
    cluster.heartbeat("n1")
  })
}

// ---- All servers run. ----

type ClusterOptions = CommonOptions & { readonly servers: number }

/** n1 leads in term 1, and has committed one command (after a no-op entry, with chapter 4 or 5). */
export function leaderOfCluster(options: ClusterOptions): Start {
  requireClusterOptions(options)
  return {
    facts: factsOf(options),
    build: (configuration) => clusterWithLeader(options.chapters, options.servers, { ...options, ...configuration }),
  }
}

/** All are followers in term 1. Their logs end with this configuration, as entry 2, and nothing counts as committed. */
export function followerDuringChange(options: ClusterOptions): Start {
  requireClusterOptions(options)
  return {
    facts: { ...factsOf(options), namesVoters: true },
    build: () => clusterWithConfiguration(options.chapters, options.servers, options),
  }
}

// ---- Helpers. ----

function factsOf({ chapters, voters, oldVoters, servers: size = 3 }: CommonOptions): Start["facts"] {
  return { chapters, namesVoters: voters !== undefined || oldVoters !== undefined, size, countsMajorities: true }
}

function continued({ facts, build }: Start, steps: (cluster: FullCluster) => void): Start {
  return {
    facts,
    build: (configuration) => {
      const cluster = build(configuration)
      steps(cluster)
      return cluster
    },
  }
}

function campaigning(start: Start): Start {
  const { facts, build } = continued(start, (cluster) => cluster.handle("n1", electionTimeout))
  return { facts: { ...facts, countsMajorities: true }, build }
}

/** Makes all other servers vote for n1. */
export function grantAllVotes(cluster: FullCluster): void {
  const { voters, oldVoters, currentTerm } = cluster.node("n1")
  for (const id of new Set([...voters, ...oldVoters].toSorted())) {
    if (id !== "n1") cluster.handle("n1", vote({ from: id, to: "n1", term: currentTerm }))
  }
}

/** Acknowledges the first heartbeat, and then the entry that n1 may have appended on being elected. */
function acknowledgeLog(cluster: FullCluster, id: ServerId): void {
  const { nextIndex, log } = cluster.node("n1")
  const probedIndex = (nextIndex[id] ?? 1) - 1
  for (const matchIndex of new Set([probedIndex, lastIndex(log)])) cluster.handle("n1", successFrom(id, { matchIndex }))
}

function requireClusterOptions(options: ClusterOptions): void {
  requireOptions(options, [])
  requireUsage(Number.isInteger(options.servers), "`servers`: the number of servers")
}

function requireOptions(options: CommonOptions, names: readonly string[]): void {
  requireOnlyFields(options, ["chapters", "servers", "voters", "oldVoters", "lease", "snapshotLength", ...names])
  requireChapters(options.chapters)
}
