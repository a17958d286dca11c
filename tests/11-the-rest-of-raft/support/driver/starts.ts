/** The states in which a scenario can start. */
import { requireUsage } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Chapter, Configuration } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { electionTimeout, requireOnlyFields } from "../../../support/inputs.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import type { ScenarioFacts } from "../clusters/every-configuration.ts"
import { clusterOfN1, clusterWithLeader, grantAllVotes, type N1Options } from "../clusters/initial-states.ts"

export interface Start {
  readonly facts: Omit<ScenarioFacts, "anotherMayLead" | "mayBypassN2">
  readonly build: (configuration?: Configuration) => FullCluster
}

interface CommonOptions {
  /** The chapters of the student's code that are switched on. */
  readonly chapters: readonly Chapter[]
}

type ServerOptions = CommonOptions & Pick<N1Options, "log" | "currentTerm" | "votedFor" | "commitIndex">

/** n1 is a follower, by default in term 5 with an empty log. n2 and n3 do not run: the test writes their messages. */
export function follower(options: ServerOptions): Start {
  requireOptions(options, ["log", "currentTerm", "votedFor", "commitIndex"])
  const { chapters } = options

  return {
    facts: { chapters, namesVoters: false, size: 3, countsMajorities: false },
    build: (configuration) => clusterOfN1(chapters, { ...options, ...configuration }),
  }
}

/** Like `follower`, but n1 has just been elected, by default in term 6. No follower has answered its heartbeat yet. */
export function newLeader(options: ServerOptions): Start {
  const { facts, build } = follower({ ...options, currentTerm: (options.currentTerm ?? 6) - 1 })

  return {
    facts: { ...facts, countsMajorities: true },
    build: (configuration) => {
      const cluster = build(configuration)
      cluster.handle("n1", electionTimeout)
      grantAllVotes(cluster)
      return cluster
    },
  }
}

interface ClusterOptions extends CommonOptions {
  readonly servers: number
  /** Default: all servers. */
  readonly voters?: readonly ServerId[]
}

/** All servers run. n1 leads in term 1, and has committed one command (after a no-op entry, with chapter 4 or 5). */
export function leaderOfCluster(options: ClusterOptions): Start {
  requireOptions(options, ["servers", "voters"])
  const { chapters, servers, voters } = options
  requireUsage(Number.isInteger(servers), "`servers`: the number of servers")

  return {
    facts: { chapters, namesVoters: voters !== undefined, size: servers, countsMajorities: true },
    build: (configuration) => clusterWithLeader(chapters, servers, { ...options, ...configuration }),
  }
}

function requireOptions(options: CommonOptions, names: readonly string[]): void {
  requireOnlyFields(options, ["chapters", ...names])
  requireUsage(Array.isArray(options.chapters), '`chapters`, such as ["backtracking"]')
}
