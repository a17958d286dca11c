/**
 * Every chapter must work while the membership changes. So a scenario that does not name its voters runs again in each
 * kind of configuration that cannot change its outcome, and random schedules start in different kinds.
 *
 * The test puts the configuration into the snapshot that the servers start with. These runs leave chapter 4
 * (membership) switched off, so the configuration never changes, and the student need not have written that chapter.
 */
import { rethrow } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Chapter, Configuration } from "../../../../projects/11-the-rest-of-raft/contract.ts"

/** The facts about a scenario that decide in which kinds of configuration it has the same outcome. */
export interface ScenarioFacts {
  readonly chapters: readonly Chapter[]
  readonly namesVoters: boolean
  readonly size: number
  /** Whether any server leads or campaigns, and so counts replies or votes. */
  readonly countsMajorities: boolean
  /** Whether a server other than n1 campaigns, or is asked to take over. */
  readonly anotherMayLead: boolean
  /** Whether the test silences n2, or singles out one of the servers after it. */
  readonly mayBypassN2: boolean
}

/** A kind of configuration, such as a joint one in which n1 is leaving. */
interface ConfigurationKind {
  readonly name: string
  /** Returns the configuration to use in a scenario that would otherwise have the voters `all`. */
  readonly of: (all: readonly ServerId[]) => Configuration
  /** Whether the expected results still hold in this configuration, in which other servers make up a majority. */
  readonly fits: (facts: ScenarioFacts) => boolean
}

/** Whether no server counts votes or replies. */
const onlyFollows = (facts: ScenarioFacts): boolean => !facts.countsMajorities

/**
 * Whether n1 is the only server that counts votes and replies. If so, adding a second list of voters that
 * has only n1 changes nothing: n1 counts itself, and so always has a majority of that list.
 */
const onlyN1Counts = (facts: ScenarioFacts): boolean => !facts.anotherMayLead && facts.size > 1

/**
 * Whether every majority that this scenario forms includes n2. If so, adding a second list of voters that has only n2
 * changes nothing.
 */
const n2Decides = (facts: ScenarioFacts): boolean => onlyFollows(facts) || (!facts.mayBypassN2 && facts.size === 3)

const kinds: readonly ConfigurationKind[] = [
  { name: "n1 is leaving", of: (all) => ({ voters: ["n2"], oldVoters: all }), fits: n2Decides },
  { name: "n1 is joining", of: (all) => ({ voters: all, oldVoters: ["n2"] }), fits: n2Decides },
  { name: "the others are leaving", of: (all) => ({ voters: ["n1"], oldVoters: all }), fits: onlyN1Counts },
  { name: "the others are joining", of: (all) => ({ voters: all, oldVoters: ["n1"] }), fits: onlyN1Counts },
  // The remaining kinds apply if n1 only follows. A follower must work in any configuration, because its
  // configuration may be far behind its leader's.
  { name: "n1 is the only voter", of: () => nonJoint(["n1"]), fits: onlyFollows },
  { name: "n1 is not a voter", of: (all) => nonJoint(all.slice(1)), fits: onlyFollows },
  { name: "n1 is new and knows of no voters", of: () => nonJoint([]), fits: onlyFollows },
]

const nonJoint = (voters: readonly ServerId[]): Configuration => ({ voters, oldVoters: [] })

/** Runs a scenario again in each kind of configuration that fits. */
export function inOtherConfigurations(facts: ScenarioFacts, run: (kind: ConfigurationKind) => void): void {
  // With the membership chapter, a leader would end a joint configuration, which could change the results.
  if (facts.namesVoters || facts.chapters.includes("membership")) return

  for (const kind of kinds.filter(({ fits }) => fits(facts))) {
    try {
      run(kind)
    } catch (failure) {
      rethrow(failure, `these steps pass with one list of voters, but not in a configuration in which ${kind.name}`)
    }
  }
}

/**
 * Returns the configuration in which a random schedule starts. It is joint if the seed is odd and there are at least
 * three servers.
 */
export function configurationFor(seed: number, all: readonly ServerId[]): Configuration {
  if (seed % 2 === 0 || all.length < 3) return nonJoint(all)

  const choices = [
    { voters: all.slice(1), oldVoters: all },
    { voters: all.slice(1), oldVoters: all.slice(0, -1) },
    { voters: all, oldVoters: all.slice(0, 1) },
    { voters: all.slice(0, 1), oldVoters: all },
  ]
  return choices[Math.floor(seed / 2) % choices.length] ?? nonJoint(all)
}
