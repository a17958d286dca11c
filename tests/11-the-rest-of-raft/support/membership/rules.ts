/**
 * Checks single steps against the rules of chapter 4 (membership changes). Every scenario, random schedule and random
 * walk that includes the chapter calls `checkMembership` after each step.
 */
import type { Index, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Configuration, FullNode } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { sent } from "../../../support/raft/build.ts"
import { entryAt, lastIndex, termAt } from "../../../support/reference.ts"
import { failProperty } from "../../../support/simulated-cluster/safety-monitor.ts"
import { configurationUpTo, isConfiguration, type IndexedConfiguration, type ObservedStep } from "../configurations.ts"

/** A change that a leader has accepted, but not yet appended. */
interface WaitingChange {
  readonly voters: readonly ServerId[]
  /** The last entry that the new servers must acknowledge first. */
  readonly upTo: Index
}

/**
 * For each state of a server, its latest configuration and its waiting change. Both are deduced from the server's log
 * and events, because each student stores them in different fields. A server that has just started has no record.
 */
const records = new WeakMap<
  FullNode,
  { readonly latest: IndexedConfiguration; readonly waiting: WaitingChange | undefined }
>()

export function checkMembership(step: ObservedStep): void {
  const { before, after } = step
  const record = records.get(before)
  const previous = record?.latest ?? configurationUpTo(before)
  const latest = after.log === before.log ? previous : configurationUpTo(after)
  if (formatConfiguration(after) !== formatConfiguration(latest.configuration)) {
    failProperty(
      "The latest configuration in the log, or else the snapshot's, is in effect (rules 20 and 21)",
      `${after.id} uses ${formatConfiguration(after)}, but its latest configuration is ${formatConfiguration(latest.configuration)}`,
    )
  }

  const request = expectedAfterRequest(step, previous, record?.waiting)

  // If a request was wrongly accepted, that is the mistake to report, and not the entry that it has led to.
  if (request.declined !== undefined) checkDeclined(step, request.declined)

  const notAppended = checkAppended(step, previous, request.waiting)
  const isGivenUp = notAppended !== undefined && after.role !== "leader"
  const whyGivenUp = isGivenUp ? "it stepped down while a change was waiting (rule 28)" : undefined
  if (request.declined === undefined) checkDeclined(step, whyGivenUp)

  const waiting = isGivenUp ? undefined : notAppended
  checkLeader(step, latest, waiting)
  checkElection(step, previous)
  const futureVoters = [record?.waiting, waiting].flatMap((change) => change?.voters ?? [])
  checkReceivers(step, futureVoters)

  records.set(after, { latest, waiting })
}

/** Checks that a leader sends entries and snapshots only to voters, and to servers that a waiting change adds. */
function checkReceivers({ before, event, after, effects }: ObservedStep, futureVoters: readonly ServerId[]): void {
  const allowed = [...membersOf(before), ...membersOf(after), ...futureVoters]
  // One exception is allowed: the snapshot chapter does not look at the configuration, so it may answer a removed
  // server's reply with the next chunk.
  const answered = event.type === "InstallSnapshotResponse" ? event.from : null

  for (const { type, to } of sent(effects)) {
    const sendsLog = type === "AppendEntries" || (type === "InstallSnapshot" && to !== answered)
    if (sendsLog && !allowed.includes(to)) {
      failProperty(
        "A leader sends its log only to present and future voters (rule 25)",
        `${after.id} sends ${type} to ${to}`,
      )
    }
  }
}

const membersOf = ({ voters, oldVoters }: Configuration): readonly ServerId[] => [...voters, ...oldVoters]

const formatIds = (ids: readonly ServerId[]): string => [...new Set(ids)].sort().join(" ") || "none"

const formatConfiguration = ({ voters, oldVoters }: Configuration): string =>
  `voters ${formatIds(voters)}, oldVoters ${formatIds(oldVoters)}`

const hasCommittedInItsTerm = ({ log, commitIndex, currentTerm }: FullNode): boolean =>
  termAt(log, commitIndex) === currentTerm

/**
 * Works out what a `changeMembership` event must lead to. In the result, `waiting` is the change that waits afterwards.
 * `declined` is the reason why a change (the new one, or the one that it replaces) must be declined, if there is one.
 */
function expectedAfterRequest(step: ObservedStep, latest: IndexedConfiguration, waiting: WaitingChange | undefined) {
  const { before, event } = step
  if (event.type !== "changeMembership") return { waiting }

  const { voters } = event
  const reason = reasonToDecline(step, latest, voters)
  if (reason !== undefined) return { waiting, declined: `${reason} (rule 26)` }

  const declined = waiting && "the request replaces a change that was waiting (rule 28)"
  return { waiting: { voters, upTo: lastIndex(before.log) }, declined }
}

/** Returns why rule 26 forbids a change to `voters`, or undefined if the change may start. */
function reasonToDecline(
  { before, after, effects }: ObservedStep,
  latest: IndexedConfiguration,
  voters: readonly ServerId[],
): string | undefined {
  if (before.role !== "leader") return "it is not the leader"
  if (voters.length === 0) return "the list is empty"
  if (new Set(voters).size < voters.length) return "the list has a server twice"
  if (!hasCommittedInItsTerm(before)) return "it has committed no entry from its own term"
  if (latest.index > before.commitIndex) return "its last configuration is not committed"
  if (before.oldVoters.length > 0) return "its last configuration is a joint one"

  // A removed leader is about to step down, so it may either accept or decline.
  const isRemoved = !before.voters.includes(before.id)
  const hasDeclined = after.log === before.log && effects.some(({ type }) => type === "declined")

  // If it accepts, it may decline a waiting change instead. It then begins to track the servers of the new one.
  const tracksOthers = formatIds(Object.keys(after.nextIndex)) !== formatIds(Object.keys(before.nextIndex))
  return isRemoved && hasDeclined && !tracksOthers ? "it has been removed" : undefined
}

/**
 * Checks the step's `declined` effects for membership changes.
 * @param reason  why exactly one change must be declined, or undefined if no change may be declined
 */
function checkDeclined({ after, effects }: ObservedStep, reason: string | undefined): void {
  const got = effects.filter((effect) => effect.type === "declined" && effect.what === "changeMembership" && effect.why)
  if (got.length === (reason === undefined ? 0 : 1)) return

  failProperty(
    reason === undefined
      ? "Nothing is declined: rules 26 and 28 give no reason for it"
      : `One changeMembership is declined, with a reason, because ${reason}`,
    `${after.id} returns ${got.length} \`declined\` effects for a change`,
  )
}

/** The servers that a change adds and that are not known to have the entries they need. */
function laggingServers(
  { id, voters, matchIndex }: FullNode,
  waiting: WaitingChange,
  oldVoters = voters,
): readonly ServerId[] {
  const hasCaughtUp = (server: ServerId) => (matchIndex[server] ?? 0) >= waiting.upTo
  const added = waiting.voters.filter((server) => server !== id && !oldVoters.includes(server))
  return added.filter((server) => !hasCaughtUp(server))
}

/** Checks the configurations that a leader appends. Returns the change that still waits. */
function checkAppended(
  step: ObservedStep,
  previous: IndexedConfiguration,
  change: WaitingChange | undefined,
): WaitingChange | undefined {
  const { before, event, after } = step
  if (event.type === "AppendEntries" || event.type === "InstallSnapshot") return change

  let last = previous
  let waiting = change
  for (let index = lastIndex(before.log) + 1; index <= lastIndex(after.log); index++) {
    const command = entryAt(after.log, index)?.command ?? null
    if (!isConfiguration(command)) continue

    const appended = `${after.id} appends ${formatConfiguration(command)}`
    const { voters, oldVoters } = last.configuration
    if (oldVoters.length > 0) {
      if (last.index > after.commitIndex) {
        failProperty(
          `Nothing follows the joint configuration until entry ${last.index} is committed (rule 23)`,
          appended,
        )
      }
      if (formatConfiguration(command) !== formatConfiguration({ voters, oldVoters: [] })) {
        failProperty(
          `When entry ${last.index} is committed, voters ${formatIds(voters)} alone follow (rule 23)`,
          appended,
        )
      }
    } else {
      if (!waiting) {
        return failProperty(
          "Only a change that was allowed to start, and is still waiting, is appended (rules 26 and 28)",
          appended,
        )
      }

      const joint = formatConfiguration({ voters: waiting.voters, oldVoters: voters })
      if (formatConfiguration(command) !== joint) {
        failProperty(`The joint configuration is ${joint} (rule 28)`, appended)
      }
      const late = laggingServers(after, waiting, voters)
      if (late.length > 0) {
        failProperty(`First, ${formatIds(late)} must acknowledge entry ${waiting.upTo} (rule 28)`, appended)
      }
      waiting = undefined
    }
    last = { index, configuration: command }
  }
  return waiting
}

/**
 * Checks that a leader appends each configuration as soon as the rules require, tracks the right followers, and steps
 * down when its removal is committed, but not before.
 */
function checkLeader(
  { before, event, after }: ObservedStep,
  latest: IndexedConfiguration,
  waiting: WaitingChange | undefined,
): void {
  const { id, role, voters, oldVoters, commitIndex, nextIndex } = after
  const isCommitted = latest.index <= commitIndex
  const isRemoved = isCommitted && oldVoters.length === 0 && !voters.includes(id)
  const hasLed = before.role === "leader" && before.currentTerm === after.currentTerm

  if (role !== "leader") {
    if (hasLed && !isRemoved && event.type !== "electionTimeout") {
      failProperty("A leader leads until a configuration without it is committed (rule 24)", `${id} steps down`)
    }
    return
  }

  if (isRemoved && event.type === "heartbeatTimeout" && latest.index <= before.commitIndex) {
    failProperty("A leader steps down when a configuration without it is committed (rule 24)", `${id} still leads`)
  }

  if (waiting && laggingServers(after, waiting).length === 0) {
    failProperty(
      `The joint configuration is appended as soon as the new servers have entry ${waiting.upTo} (rule 28)`,
      `${id} does not append the joint configuration`,
    )
  }
  if (isCommitted && oldVoters.length > 0 && hasCommittedInItsTerm(after)) {
    failProperty(
      "When the joint configuration is committed, the new one follows (rule 23)",
      `${id} does not append the new configuration`,
    )
  }

  const newPeers = Object.keys(nextIndex).filter((peer) => !(peer in before.nextIndex))
  const added = newPeers.find((peer) => (after.matchIndex[peer] ?? 0) > 0)
  if (hasLed && added !== undefined) {
    failProperty(`${added} has acknowledged nothing yet (rules 25 and 28)`, `${id} has a matchIndex above 0 for it`)
  }

  const members = [...membersOf(after), ...(waiting?.voters ?? [])]
  const followers = formatIds(members.filter((member) => member !== id))
  const tracked = formatIds(Object.keys(nextIndex))
  if (tracked !== followers) {
    failProperty(`The leader keeps track of ${followers} (rule 25)`, `${id} has a nextIndex for ${tracked}`)
  }
}

/**
 * Checks that a server starts an election after a timeout if rules 29 and 30 require one, and never if they forbid it.
 */
function checkElection({ before, event, after, effects }: ObservedStep, latest: IndexedConfiguration): void {
  if (before.role === "leader" || (event.type !== "electionTimeout" && event.type !== "TimeoutNow")) return

  const { id, commitIndex } = before
  const asksForVotes = sent(effects).some(({ type }) => type === "RequestVote" || type === "PreVote")
  const startsElection = asksForVotes || after.role === "leader"

  // The latest configuration and the ones before it, back to the last one that this server knows to be committed.
  const possible = [latest]
  let oldest = latest
  while (oldest.index > commitIndex) {
    oldest = configurationUpTo(before, oldest.index - 1)
    possible.push(oldest)
  }

  const changesSinceMember = possible.findIndex(({ configuration }) => membersOf(configuration).includes(id))
  if (startsElection && changesSinceMember === -1) {
    failProperty(
      "A server that is not a voter never starts an election (rule 29)",
      `${id} starts one, with ${formatConfiguration(before)}`,
    )
  }

  const isVoter = changesSinceMember === 0
  const isBeingRemoved = changesSinceMember === 1
  if (!startsElection && event.type === "electionTimeout" && (isVoter || isBeingRemoved)) {
    failProperty(
      isVoter
        ? "A voter starts elections, even if its configuration is not committed (rule 29)"
        : "A server starts elections until it knows that its removal is committed (rule 30)",
      `${id} starts none, with ${formatConfiguration(before)}`,
    )
  }
}
