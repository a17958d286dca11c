import type { Index, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Configuration, FullNode } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { endOf, sent, termIn } from "../../raft/build.ts"
import { broken } from "../../raft/history.ts"
import { entryAt } from "../../raft/reference.ts"
import { configurationUpTo, isConfiguration, type Found, type FullStepped } from "../rows/configurations.ts"

/** Chapter 4's rules, as conditions on a single step. They hold in every row and schedule that includes the chapter. */

/** A change that a leader has accepted, but not yet appended. */
interface Waiting {
  readonly voters: readonly ServerId[]
  readonly upTo: Index
}

/**
 * What the rules say about a state. The chapter's own fields are not read. A server that has just started has no
 * record.
 */
const known = new WeakMap<FullNode, { readonly latest: Found; readonly waiting: Waiting | undefined }>()

export function checkMembership(step: FullStepped): void {
  const { before, after, effects } = step
  const { latest: was, waiting: waited } = known.get(before) ?? { latest: configurationUpTo(before) }
  const latest = after.log === before.log ? was : configurationUpTo(after)
  if (format(after) !== format(latest.configuration)) {
    broken(
      "The latest configuration in the log, or else the snapshot's, is in effect (rules 18 and 19)",
      `${after.id} uses ${format(after)}, but its latest configuration is ${format(latest.configuration)}`,
    )
  }
  const request = requestIn(step, was, waited)
  const left = checkAppended(step, was, request.waiting)
  const isGivenUp = left !== undefined && after.role !== "leader"
  checkDeclined(
    step,
    request.declined ?? (isGivenUp ? "it stepped down while a change was waiting (rule 21)" : undefined),
  )
  const waiting = isGivenUp ? undefined : left
  checkLeader(step, latest, waiting)
  checkElection(step, was)
  const allowed = [...membersOf(before), ...membersOf(after), ...(waited?.voters ?? []), ...(waiting?.voters ?? [])]
  // Chapter 3 knows nothing of members, so it may still answer a removed server's reply with the next part.
  const answered = step.event.type === "InstallSnapshotResponse" ? step.event.from : null
  for (const { type, to } of sent(effects)) {
    if ((type === "AppendEntries" || (type === "InstallSnapshot" && to !== answered)) && !allowed.includes(to)) {
      broken("A leader sends its log only to present and future voters (rule 25)", `${after.id} sends ${type} to ${to}`)
    }
  }
  known.set(after, { latest, waiting })
}

const membersOf = ({ voters, oldVoters }: Configuration): readonly ServerId[] => [...voters, ...oldVoters]

const list = (ids: readonly ServerId[]): string => [...new Set(ids)].sort().join(" ") || "none"

const format = ({ voters, oldVoters }: Configuration): string => `voters ${list(voters)}, oldVoters ${list(oldVoters)}`

const hasCommittedOwnEntry = ({ log, commitIndex, currentTerm }: FullNode): boolean =>
  termIn(log, commitIndex) === currentTerm

/** Returns the change that waits after an operator's request, and why one must be declined, if so. */
function requestIn({ before, event, after, effects }: FullStepped, latest: Found, waiting: Waiting | undefined) {
  if (event.type !== "changeMembership") return { waiting }
  const { voters } = event
  const isRemoved = !before.voters.includes(before.id) // it may already have stepped down, or be about to
  const reason = [
    before.role !== "leader" && "it is not the leader",
    voters.length === 0 && "the list is empty",
    new Set(voters).size < voters.length && "the list has a server twice",
    !hasCommittedOwnEntry(before) && "it has committed no entry from its own term",
    latest.index > before.commitIndex && "its last configuration is not committed",
    before.oldVoters.length > 0 && "its last configuration is a joint one",
    isRemoved && after.log === before.log && effects.some(({ type }) => type === "declined") && "it has been removed",
  ].find((each) => each !== false)
  if (reason !== undefined) return { waiting, declined: `${reason} (rule 20)` }
  const declined = waiting && "the request replaces a change that was waiting (rule 21)"
  return { waiting: { voters, upTo: endOf(before.log) }, declined }
}

/** @param reason  why one change must be declined; undefined if none may be */
function checkDeclined({ after, effects }: FullStepped, reason: string | undefined): void {
  const got = effects.filter((effect) => effect.type === "declined" && effect.what === "changeMembership" && effect.why)
  if (got.length === (reason === undefined ? 0 : 1)) return
  broken(
    reason === undefined
      ? "Nothing is declined: rules 20 and 21 give no reason for it"
      : `One changeMembership is declined, with a reason, because ${reason}`,
    `${after.id} returns ${got.length} such \`declined\` effects`,
  )
}

/** The servers that a change adds and that are not known to have the entries they need. */
const lagging = ({ id, voters, matchIndex }: FullNode, waiting: Waiting, old = voters): readonly ServerId[] =>
  waiting.voters.filter((each) => each !== id && !old.includes(each) && !((matchIndex[each] ?? 0) >= waiting.upTo))

/** Checks the configurations that a leader appends. Returns the change that still waits. */
function checkAppended(step: FullStepped, was: Found, change: Waiting | undefined): Waiting | undefined {
  const { before, event, after } = step
  if (event.type === "AppendEntries" || event.type === "InstallSnapshot") return change
  let last = was
  let waiting = change
  for (let index = endOf(before.log) + 1; index <= endOf(after.log); index++) {
    const command = entryAt(after.log, index)?.command ?? null
    if (!isConfiguration(command)) continue
    const what = `${after.id} appends ${format(command)}`
    const { voters, oldVoters } = last.configuration
    if (oldVoters.length > 0) {
      if (last.index > after.commitIndex) {
        broken(`Nothing follows the joint configuration until entry ${last.index} is committed (rule 23)`, what)
      }
      if (format(command) !== format({ voters, oldVoters: [] })) {
        broken(`When entry ${last.index} is committed, voters ${list(voters)} alone follow (rule 23)`, what)
      }
    } else {
      if (!waiting) {
        return broken(
          "Only a change that was allowed to start, and is still waiting, is appended (rules 20 and 21)",
          what,
        )
      }
      const joint = format({ voters: waiting.voters, oldVoters: voters })
      if (format(command) !== joint) broken(`The joint configuration is ${joint} (rule 21)`, what)
      const late = lagging(after, waiting, voters)
      if (late.length > 0) broken(`First, ${list(late)} must acknowledge entry ${waiting.upTo} (rule 21)`, what)
      waiting = undefined
    }
    last = { index, configuration: command }
  }
  return waiting
}

/** Checks that a leader has done what is due, and that it steps down only if it has been removed. */
function checkLeader({ before, event, after }: FullStepped, latest: Found, waiting: Waiting | undefined): void {
  const { id, role, voters, oldVoters, commitIndex, nextIndex } = after
  const isCommitted = latest.index <= commitIndex
  const isRemoved = isCommitted && oldVoters.length === 0 && !voters.includes(id)
  const hasLed = before.role === "leader" && before.currentTerm === after.currentTerm
  if (role !== "leader") {
    if (hasLed && !isRemoved && event.type !== "electionTimeout") {
      broken("A leader leads until a configuration without it is committed (rule 24)", `${id} steps down`)
    }
    return
  }
  if (isRemoved && event.type === "heartbeatTimeout" && latest.index <= before.commitIndex) {
    broken("A leader steps down when a configuration without it is committed (rule 24)", `${id} still leads`)
  }
  if (waiting && lagging(after, waiting).length === 0) {
    broken(
      `The joint configuration is appended as soon as the new servers have entry ${waiting.upTo} (rule 21)`,
      `${id} does not append it`,
    )
  }
  if (isCommitted && oldVoters.length > 0 && hasCommittedOwnEntry(after)) {
    broken("When the joint configuration is committed, the new one follows (rule 23)", `${id} does not append it`)
  }
  const added = Object.keys(nextIndex).find((each) => !(each in before.nextIndex) && (after.matchIndex[each] ?? 0) > 0)
  if (hasLed && added !== undefined) {
    broken(`${added} has acknowledged nothing yet (rules 21 and 25)`, `${id} has a matchIndex above 0 for it`)
  }
  const followers = list([...membersOf(after), ...(waiting?.voters ?? [])].filter((each) => each !== id))
  const tracked = list(Object.keys(nextIndex))
  if (tracked !== followers) {
    broken(`The leader keeps track of ${followers} (rule 25)`, `${id} has a nextIndex for ${tracked}`)
  }
}

function checkElection({ before, event, after, effects }: FullStepped, latest: Found): void {
  if (before.role === "leader" || (event.type !== "electionTimeout" && event.type !== "TimeoutNow")) return
  const { id, commitIndex } = before
  const asks = sent(effects).some(({ type }) => type === "RequestVote" || type === "PreVote")
  const stands = asks || after.role === "leader"
  // The latest configuration and the ones before it, back to the last one that this server knows to be committed.
  const open = [latest]
  for (let last = latest; last.index > commitIndex;) open.push((last = configurationUpTo(before, last.index - 1)))
  const at = open.findIndex(({ configuration }) => membersOf(configuration).includes(id))
  if (stands && at === -1) {
    broken(
      "A server that is not a voter never starts an election (rule 27)",
      `${id} starts one, with ${format(before)}`,
    )
  }
  if (!stands && event.type === "electionTimeout" && (at === 0 || at === 1)) {
    broken(
      at === 0
        ? "A voter starts elections, even if its configuration is not committed (rule 27)"
        : "A server starts elections until it knows that its removal is committed (rule 28)",
      `${id} starts none, with ${format(before)}`,
    )
  }
}
