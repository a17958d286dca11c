/** Turns a hunt into one of project 8's schedules, which can be shrunk, told and opened in the lab. */

import type { Message, RaftEvent, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Action, Project as Testing, Raft, Schedule } from "../../../../projects/08-testing/contract.ts"
import type { Happening } from "../../../../projects/09-simulation/given/hunt.ts"
import { isSame } from "../../scenes/scene.ts"
import { isSnapshotCall, snapshotCommand } from "../../program/program-node.ts"

/**
 * Repeats the hunt's steps without its clock. The clients' commands get the short names that the lab uses, so the
 * messages differ from the hunt's, and are matched by their place among those that a step sends.
 */
export function scheduleOf(testing: Pick<Testing, "begin" | "act">, raft: Raft, run: readonly Happening[]): Schedule {
  const servers = run[0]?.nodes.length ?? 1
  const needed = withoutIdleSteps(run)
  const lastArrival = new Map<RaftEvent, Happening>()
  for (const each of needed) if (each.type === "step") lastArrival.set(each.seen.event, each)
  const counterparts = new Map<Message, Message>()
  const commands = new Map<string, string>()

  const actionOf = (happening: Happening, server: ServerId, event: RaftEvent): Action => {
    if (happening.type === "step" && isSnapshotCall(happening.seen)) {
      return { type: "propose", server, command: snapshotCommand }
    }
    if (event.type === "electionTimeout") return { type: "timeout", server }
    if (event.type === "heartbeatTimeout") return { type: "heartbeat", server }
    if (event.type !== "propose") {
      const message = counterparts.get(event) ?? event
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
    if (happening.type === "truce") continue
    const { seen } = happening.type === "step" ? happening : { seen: undefined }
    const action: Action =
      happening.type === "step"
        ? actionOf(happening, happening.seen.before.id, happening.seen.event)
        : { type: "crash", server: happening.server }
    actions.push(action)
    const acted = testing.act(raft, world, action)
    world = acted?.world ?? world
    const sent = acted?.moment?.effects.flatMap((effect) => (effect.type === "send" ? [effect.message] : [])) ?? []
    seen?.sent.forEach((message, i) => counterparts.set(message, sent[i] ?? message))
  }
  return { servers, actions }
}

/**
 * Keeps the crashes, the steps that change something, and those that send a message to one that does. Most heartbeats
 * go.
 */
function withoutIdleSteps(run: readonly Happening[]): readonly Happening[] {
  const heard = new Set<RaftEvent>()
  const isNeeded = (happening: Happening): boolean => {
    if (happening.type !== "step") return happening.type === "begins" && happening.kind === "crash"
    const { event, before, after, sent } = happening.seen
    if (isSame(before, after) && !sent.some((message) => heard.has(message))) return false
    heard.add(event)
    return true
  }
  return run.toReversed().filter(isNeeded).toReversed()
}
