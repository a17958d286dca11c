/**
 * Every chapter must work while the membership changes. So a test row that does not name its voters runs again in each
 * kind of configuration that cannot change its outcome, and random schedules start in different kinds.
 *
 * The test puts the configuration into the snapshot that the servers start with. These runs leave chapter 4
 * (membership) switched off, so the configuration never changes, and the student need not have written that chapter.
 *
 * Whether a kind fits a row is decided by searching the row's text, whose words `rows.ts` explains.
 */
import { rethrow } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Configuration } from "../../../../projects/11-the-rest-of-raft/contract.ts"

/** A kind of configuration, such as a joint one in which n1 is leaving. */
export interface ConfigurationKind {
  readonly name: string
  /** Returns the configuration to use in a row that would otherwise have the voters `all`. */
  readonly of: (all: readonly ServerId[]) => Configuration
  /** Whether the row's expected results still hold in this configuration, in which other servers make up a majority. */
  readonly fits: (row: string) => boolean
}

/** Whether no server counts votes or replies in this row. */
const onlyFollows = (row: string): boolean =>
  !/\b(leads|elect|elected|replicating|inPreVote|timeout|electionTimeout|TimeoutNow)\b/.test(row)

/**
 * Whether n1 is the only server in this row that counts votes and replies. If so, adding a second list of voters that
 * has only n1 changes nothing: n1 counts itself, and so always has a majority of that list.
 */
function onlyN1Counts(row: string): boolean {
  const anotherCampaigns = /\b(n[2-9]|all) (elect|timeout|electionTimeout|TimeoutNow)\b/.test(row)
  const hasTransfer = row.includes("transferLeadership") // a successor would have to be in both lists
  const isAlone = /\b(leads|servers) 1/.test(row)
  return !anotherCampaigns && !hasTransfer && !isAlone
}

/**
 * Whether every majority that this row forms includes n2. If so, adding a second list of voters that has only n2
 * changes nothing.
 */
function n2Decides(row: string): boolean {
  if (onlyFollows(row)) return true

  const involvesOthers = /\b(from|to|partition) n[3-9]|\bn[3-9] has/.test(row)
  const silencesN2 = /\b(partition|lose|deliverExcept)( \w+)? n2/.test(row)
  const hasOtherSize = /\b(leads|servers) [^3]/.test(row)
  return !involvesOthers && !silencesN2 && !hasOtherSize
}

const kinds: readonly ConfigurationKind[] = [
  { name: "n1 is leaving", of: (all) => ({ voters: ["n2"], oldVoters: all }), fits: n2Decides },
  { name: "n1 is joining", of: (all) => ({ voters: all, oldVoters: ["n2"] }), fits: n2Decides },
  { name: "the others are leaving", of: (all) => ({ voters: ["n1"], oldVoters: all }), fits: onlyN1Counts },
  { name: "the others are joining", of: (all) => ({ voters: all, oldVoters: ["n1"] }), fits: onlyN1Counts },
  // The remaining kinds are for rows in which n1 only follows. A follower must work in any configuration, because its
  // configuration may be far behind its leader's.
  { name: "n1 is the only voter", of: () => nonJoint(["n1"]), fits: onlyFollows },
  { name: "n1 is not a voter", of: (all) => nonJoint(all.slice(1)), fits: onlyFollows },
  { name: "n1 is new and knows of no voters", of: () => nonJoint([]), fits: onlyFollows },
]

const nonJoint = (voters: readonly ServerId[]): Configuration => ({ voters, oldVoters: [] })

/**
 * Runs a row again in each kind of configuration that fits.
 * @param row  its first cell and its events, without the results
 */
export function inOtherConfigurations(row: string, run: (kind: ConfigurationKind) => void): void {
  const namesVoters = /\b(voters|oldVoters|configured)\b/.test(row)
  if (namesVoters) return

  for (const kind of kinds.filter(({ fits }) => fits(row))) {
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
