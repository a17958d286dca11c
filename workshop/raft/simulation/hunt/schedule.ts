/**
 * Turns a hunt (a simulation with a nemesis) into one of project 8's schedules, which can be shrunk, explained and
 * opened in the lab.
 */

import type { Message, RaftEvent, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Action, Project as Testing, Raft, Schedule } from "../../../../projects/08-testing/contract.ts"
import type { Happening } from "../../../../projects/09-simulation/given/hunt.ts"
import { isSnapshotCall, snapshotCommand } from "../../program/program-node.ts"
import { isSame } from "../../../lib/is-same.ts"

/**
 * Repeats the hunt's steps without its clock. The clients' commands get the short names that the lab uses, so the
 * messages differ from the hunt's, and are matched by their position among those that a step sends.
 */
export function scheduleOf(testing: Pick<Testing, "begin" | "act">, raft: Raft, run: readonly Happening[]): Schedule {
  const servers = run[0]?.nodes.length ?? 1
  const needed = withoutIdleSteps(run)

  // A message may arrive several times. Until its last arrival, a copy has to stay in flight.
  const lastArrival = new Map<RaftEvent, Happening>()
  for (const happening of needed) {
    if (happening.type === "step") lastArrival.set(happening.seen.event, happening)
  }

  /** For each of the hunt's messages, the one that the schedule sends in its place. */
  const replacements = new Map<Message, Message>()
  /** The short name of each command, by its JSON. */
  const commands = new Map<string, string>()

  const actionOf = (happening: Happening, server: ServerId, event: RaftEvent): Action => {
    if (happening.type === "step" && isSnapshotCall(happening.seen)) {
      return { type: "propose", server, command: snapshotCommand }
    }
    if (event.type === "electionTimeout") return { type: "timeout", server }
    if (event.type === "heartbeatTimeout") return { type: "heartbeat", server }
    if (event.type !== "propose") {
      const message = replacements.get(event) ?? event
      return { type: lastArrival.get(event) === happening ? "deliver" : "duplicate", message }
    }

    const key = JSON.stringify(event.command)
    const command = commands.get(key) ?? `x=${commands.size + 1}`
    commands.set(key, command)
    return { type: "propose", server, command }
  }

  let world = testing.begin(raft, servers)
  const actions: Action[] = []
  for (const happening of needed) {
    if (happening.type === "attacksEnd") continue

    const action: Action =
      happening.type === "step"
        ? actionOf(happening, happening.seen.before.id, happening.seen.event)
        : { type: "crash", server: happening.server }
    actions.push(action)

    const acted = testing.act(raft, world, action)
    world = acted?.world ?? world
    if (happening.type !== "step") continue

    const effects = acted?.transition?.effects ?? []
    const sent = effects.filter((effect) => effect.type === "send").map(({ message }) => message)
    for (const [i, message] of happening.seen.sent.entries()) replacements.set(message, sent[i] ?? message)
  }

  return { servers, actions }
}

/**
 * Removes the steps that have no influence on the run, such as most heartbeats. It keeps the crashes, the steps that
 * change a server's state, and the steps that send a message which a kept step receives.
 */
function withoutIdleSteps(run: readonly Happening[]): readonly Happening[] {
  const received = new Set<RaftEvent>()

  const isNeeded = (happening: Happening): boolean => {
    if (happening.type !== "step") return happening.type === "begins" && happening.kind === "crash"
    const { event, before, after, sent } = happening.seen
    if (isSame(before, after) && !sent.some((message) => received.has(message))) return false
    received.add(event)
    return true
  }

  // Go backwards, since a step is needed if a later one that is needed receives its message.
  return run.toReversed().filter(isNeeded).toReversed()
}
