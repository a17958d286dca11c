/**
 * A nemesis (a function that sees every step, and returns attacks) that is not aimed at any particular bug. Each run
 * draws a few policies, such as "crash every server that has just voted", and keeps to them. Most bugs need the same
 * rare thing to happen several times, and a run that does a little of everything seldom repeats anything. This is swarm
 * testing (Groce and others, 2012: https://doi.org/10.1145/2338965.2336763).
 */

import type { Message, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import type { NemesisRandom, Millis } from "../../../projects/09-simulation/contract.ts"
import { attackTime, type Attack, type Nemesis, type Seen } from "../../../projects/09-simulation/given/attack.ts"

export function swarmNemesis(random: NemesisRandom): Nemesis {
  const parts = [fastClocks, onStateChanges, onMessages, onLinks, finalOutage].map((create) => create(random))
  return (seen) => parts.flatMap((part) => part(seen))
}

/**
 * Speeds up the clocks of all servers, or of two, at the start of a run. Fast clocks fit more elections into a run. If
 * only some are fast, the same servers lead again and again.
 */
function fastClocks(random: NemesisRandom): Nemesis {
  let hasBegun = false
  return ({ after, others }) => {
    if (hasBegun) return []
    hasBegun = true

    const servers = [after, ...others]
    const areAllFast = random.chance(0.6)
    const fast = areAllFast ? servers : servers.slice(0, 2)
    return fast.map(({ id }) => ({ kind: "hurry", server: id, for: attackTime }))
  }
}

/** How a run reacts to one kind of state change, or to one type of message. */
interface Policy<Action> {
  /** The probability of an attack on each occasion; 0 if this run does not use the policy. */
  readonly probability: number
  /** How long the attack lasts. */
  readonly time: Millis
  readonly action: Action
}

/** @param shareOfRuns  the share of runs that use the policy */
function drawPolicy<Action>(random: NemesisRandom, shareOfRuns: number, actions: readonly Action[]): Policy<Action> {
  const probability = random.chance(shareOfRuns) ? random.pick([0.3, 0.7, 1]) : 0
  return { probability, time: random.pick([40, 100, 200, 300]), action: random.pick(actions) }
}

/** A server takes on a role, votes, or, as a leader, appends or commits an entry. */
type StateChange = RaftNode["role"] | "votes" | "writes"

function stateChangeOf({ before, after }: Seen): StateChange | undefined {
  if (after.role !== before.role) return after.role
  if (after.votedFor !== before.votedFor) return "votes"
  const hasWritten = after.log.entries.length > before.log.entries.length || after.commitIndex > before.commitIndex
  return after.role === "leader" && hasWritten ? "writes" : undefined
}

/** Attacks a server that has just done something that the others do not know yet. */
function onStateChanges(random: NemesisRandom): Nemesis {
  // With "isolateAndRestart", the crash lasts only a millisecond, but the isolation goes on.
  const draw = (shareOfRuns: number) =>
    drawPolicy(random, shareOfRuns, ["isolate", "isolateAndRestart", "crash", "isolateAndCrash"] as const)
  const policies = { leader: draw(0.6), writes: draw(0.6), candidate: draw(0.3), follower: draw(0.3), votes: draw(0.3) }

  return (seen) => {
    const change = stateChangeOf(seen)
    if (change === undefined || !random.chance(policies[change].probability)) return []

    const server = seen.after.id
    const { action, time } = policies[change]
    const isolate: Attack = { kind: "isolate", server, for: time }
    const crash: Attack = { kind: "crash", server, for: action === "isolateAndRestart" ? 1 : time }
    if (action === "isolate") return [isolate]
    if (action === "crash") return [crash]
    return [isolate, crash]
  }
}

/** Holds back or repeats some types of message. */
function onMessages(random: NemesisRandom): Nemesis {
  const policies = new Map<Message["type"], Policy<"delay" | "duplicate">>()
  const lagFactor = random.pick([2, 2, 6])

  return ({ sent }) =>
    sent.flatMap((message): readonly Attack[] => {
      const policy =
        policies.get(message.type) ?? drawPolicy(random, 0.5, ["delay", "delay", "delay", "duplicate"] as const)
      policies.set(message.type, policy)

      if (!random.chance(0.7 * policy.probability)) return []
      const lag = lagFactor * policy.time * random.next()
      return [
        policy.action === "delay" ? { kind: "delay", message, by: lag } : { kind: "duplicate", message, after: lag },
      ]
    })
}

/**
 * Drops all AppendEntries on some links, which are drawn anew for each term. So each leader's entries reach only some
 * followers.
 */
function onLinks(random: NemesisRandom): Nemesis {
  const share = random.pick([0, 0, 0.4, 0.8])
  const dead = new Map<string, boolean>()
  const isLost = ({ type, term, from, to }: Message): boolean => {
    if (share === 0 || type !== "AppendEntries") return false

    const link = `${String(term)} ${from} ${to}`
    const isDead = dead.get(link) ?? random.chance(share)
    dead.set(link, isDead)
    return isDead
  }

  return ({ sent }) => sent.filter(isLost).map((message) => ({ kind: "drop", message }))
}

/**
 * Makes recovery as hard as Raft allows: as many servers as possible stay down, so every one that is left is needed.
 * Some of those have fallen behind, and some have fast clocks.
 */
function finalOutage(random: NemesisRandom): Nemesis {
  const windowMs = 800 // the outage begins at most this long before the nemesis has to stop
  let from = random.chance(0.5) ? attackTime - windowMs * random.next() : Infinity

  return (seen) => {
    if (seen.now < from || stateChangeOf(seen) !== "writes") return []
    from = Infinity // there is only one such outage

    const ids: ServerId[] = [seen.after, ...seen.others].map(({ id }) => id)
    const minority = Math.floor((ids.length - 1) / 2)
    const hitsLeader = random.chance(0.7) && minority > 0
    const victims = new Set(hitsLeader ? [seen.after.id] : [])
    while (victims.size < minority) victims.add(random.pick(ids))

    return ids.flatMap((server): readonly Attack[] => {
      if (victims.has(server)) return [{ kind: "crash", server, for: Infinity }]
      const behind: Attack = { kind: "isolate", server, for: Infinity }
      const fast: Attack = { kind: "hurry", server, for: Infinity }
      return [behind, fast].filter(() => random.chance(0.5))
    })
  }
}
