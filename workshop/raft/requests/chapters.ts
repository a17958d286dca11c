/**
 * What `search --project 11` and the lab's search do with chapters 3 to 5: which requests they make, and what they
 * check. A student searches in the middle of a chapter, so the search keeps to the situations that the chapter's
 * experiments are about. It must not find the mistake that a later step corrects.
 */
import type { Index, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Always, Property, Raft, Sometimes, Transition } from "../../../projects/08-testing/contract.ts"
import type { ExtendedRaft } from "../../../projects/08-testing/given/extensions.ts"
import type { Chapter, FullEffect } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { Random } from "../../lib/random.ts"
import { freshReadsProperty, isClientCommand, readResults, waitingReads } from "./reads.ts"
import { compactions, randomRequests, reads, requestTo, type RequestKind } from "./random-requests.ts"
import { requestWording, wordingWithVoters } from "./wording.ts"

export interface FuzzedChapter {
  readonly n: number
  /** The export that the student writes. */
  readonly name: Chapter
  /** The group of its tests. */
  readonly tests: string
  /** The smallest cluster that shows its mistake. The first three servers are the voters: see `as-raft.ts`. */
  readonly servers: number
  readonly requests: RequestKind
  /** What to check besides project 8's properties. Some have a memory, so each search makes its own. */
  readonly properties: () => readonly Property[]
  /** What the search leaves out, as a clause. */
  readonly limit: string
}

const snapshotsChapter: FuzzedChapter = {
  n: 3,
  name: "snapshots",
  tests: "11c",
  servers: 3,
  requests: compactions,
  properties: () => [sometimes("a snapshot is installed", installsSnapshot)],
  limit: "every snapshot fits in one chunk",
}

/** Asks a leader to make all servers voters. A second change might overlap, which is step 3's subject. */
const oneChange: RequestKind = {
  share: 0.06,
  make: ({ nodes, leader, earlierCount }) =>
    earlierCount === 0 ? requestTo(leader, `members ${nodes.map(({ id }) => id).join(" ")}`) : null,
}

const membershipChapter: FuzzedChapter = {
  n: 4,
  name: "membership",
  tests: "11d",
  servers: 5,
  requests: oneChange,
  properties: () => [
    onlyLeadersCreateEntries,
    sometimes("a server gets more voters", ({ before, after }) => after.voters.length > before.voters.length),
  ],
  limit: "a schedule has only one change, which adds servers",
}

const readsChapter: FuzzedChapter = {
  n: 5,
  name: "reads",
  tests: "11e",
  servers: 3,
  requests: reads,
  properties: () => [
    oldLeadersFirst(freshReadsProperty()),
    sometimes("a read is answered", (transition) => readResults(transition).some(({ type }) => type === "answered")),
  ],
  limit: "a read that is never answered is no violation",
}

/** The chapters that the search can examine. They are also those that the lab runs. */
export const fuzzedChapters: readonly FuzzedChapter[] = [snapshotsChapter, membershipChapter, readsChapter]

/** A Raft with what the fuzzer needs in order to examine some of its chapters. */
interface Fuzzable<R extends Raft> {
  readonly raft: R & ExtendedRaft
  readonly moreProperties: readonly Property[]
}

/**
 * @param raft  from `as-raft.ts`
 * @param chapters  at least one. Each schedule has the requests of one of them, so that a counterexample is about one
 */
export function forChapters<R extends Raft>(raft: R, chapters: readonly FuzzedChapter[]): Fuzzable<R> {
  const moreActions: ExtendedRaft["moreActions"] = (seed) => {
    const random = new Random(-seed) // not the numbers that the fuzzer draws
    return randomRequests([random.pick(chapters).requests], random)
  }

  // Until the last step of chapter 4, a server that has yet to be added would start elections and depose the leaders.
  // In these schedules, its election timer does not run.
  const step: Raft["step"] = (node, event) =>
    event.type === "electionTimeout" && !isVoter(node)
      ? { state: node, effects: [], because: [] }
      : raft.step(node, event)

  const wording = chapters.includes(membershipChapter) ? wordingWithVoters : requestWording
  return {
    raft: { ...raft, step, moreActions, wording },
    moreProperties: chapters.flatMap(({ properties }) => properties()),
  }
}

const isVoter = ({ id, voters, oldVoters }: RaftNode): boolean => voters.includes(id) || oldVoters.includes(id)

const lastIndex = ({ log }: RaftNode): Index => log.base.index + log.entries.length

function sometimes(name: string, happens: Sometimes["happens"]): Sometimes {
  return { kind: "sometimes", of: "step", name, happens }
}

function installsSnapshot(transition: Transition): boolean {
  const effects: readonly FullEffect[] = transition.effects
  return effects.some(({ type }) => type === "restore")
}

/**
 * The fuzzer asks only leaders for a change, but shrinking may remove the election that made one. A follower that
 * obeys is another mistake, which step 3 corrects. Since it breaks this property first, shrinking keeps the election.
 */
const onlyLeadersCreateEntries: Always = {
  kind: "always",
  of: "step",
  name: "only a leader creates entries",
  broken: ({ before, after, effects }) => {
    const leads = before.role === "leader" || after.role === "leader"
    const answersLeader = effects.some((effect) => effect.type === "send" && effect.message.type.endsWith("Response"))
    if (leads || answersLeader || lastIndex(after) <= lastIndex(before)) return null

    return `${after.id} does not lead, but has appended entry ${lastIndex(after)}, and answers no leader for it`
  },
}

/**
 * A leader that answers at once has both of chapter 5's bugs: it may have been replaced (step 2), or be too new to know
 * what is committed (step 3). The second has the shorter counterexample, so it counts only for a read that has waited.
 */
function oldLeadersFirst(freshReads: Always): Always {
  const broken: Always["broken"] = (transition) => {
    const what = freshReads.broken(transition)
    if (what === null) return null

    const { before, after, history } = transition
    const hasWaited = readResults(transition).some(({ read }) => waitingReads(before).includes(read))
    const missed = history.committed.slice(after.lastApplied).filter(({ command }) => isClientCommand(command))
    const isReplaced = missed.some(({ by }) => by > after.currentTerm)
    const isNewLeader = after.role === "leader" && !isReplaced
    return isNewLeader && !hasWaited ? null : what
  }

  return { ...freshReads, broken }
}
