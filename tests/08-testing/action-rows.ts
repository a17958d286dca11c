import { holds, same } from "#suite"
import type { Effect, Message, RaftNode } from "../../projects/03-planning/contract.ts"
import type { Acted, Action, Raft, World } from "../../projects/08-testing/contract.ts"
import { server, servers } from "../raft/build.ts"
import { checksOf, reader } from "../raft/rows.ts"
import { toy } from "../raft/toy.ts"
import { formatMessage, formatNode } from "../raft/format.ts"
import { actionsOf, messagesOf } from "./actions.ts"
import { emptyHistory } from "../raft/reference.ts"
import { project } from "./project.ts"
import { formatAction, textOf } from "./format.ts"

export function worldOf(inFlight: string, nodes: readonly RaftNode[] = servers(3).map((id) => server(id))): World {
  return { nodes, inFlight: messagesOf(inFlight), history: emptyHistory }
}

export function formatWorld({ nodes, inFlight }: World): string {
  const messages = inFlight.length === 0 ? "nothing" : inFlight.map(formatMessage).join("; ")
  return `${nodes.map(formatNode).join("\n")}\nin flight: ${messages}`
}

/** Performs an action, failing the check if the action is impossible. */
export function acts(raft: Raft, world: World, action: Action): Acted {
  const acted = project.act(raft, world, action)
  holds(acted !== null, `${formatWorld(world)}\n${formatAction(action)}`, "a new world", "null")
  return acted ?? { world, moment: null }
}

/**
 * Single-action checks, written as rows: what is in flight | an action | who receives what | what is in flight afterwards.
 *
 *     m1 m3 | deliver m1 | n2 m1 | m3
 *
 * Messages use the short names from `actions.ts`. The servers count their events and send `answers` after each event.
 */
export const actRows = (answers = "none") =>
  checksOf(
    reader(([before = "", action = "", event = "", after = "none"]) => {
      const got: unknown[] = []
      const effects: readonly Effect[] = [{ type: "resetElectionTimer" }, { type: "refused", leader: null }]
      const raft = toy((node, given) => {
        got.push([node.id, given])
        return { set: { commitIndex: node.commitIndex + 1 }, send: messagesOf(answers), effects }
      })
      const world = worldOf(before)
      for (const taken of actionsOf(action)) {
        const scenario = `${formatWorld(world)}\n${formatAction(taken)}`
        if (event === "impossible") return same(project.act(raft, world, taken), null, scenario)
        const { world: reached, moment } = acts(raft, world, taken)
        const [id = "", ...what] = event.split(" ")
        const given = "message" in taken ? taken.message : eventOf(what.join(" "))
        same(got, id === "nobody" ? [] : [[id, given]], `${scenario}: which server received what`)
        same(moment?.after.id ?? "nobody", id, `${scenario}: the moment's server`)
        const nodes = world.nodes.map((node) => (node.id === id ? { ...node, commitIndex: 1 } : node))
        same(reached.nodes, nodes, `${scenario}; each server counts its events: the servers afterwards`)
        const [list = "", free] = after.split(", ")
        const inOrder = (all: readonly Message[]) => (free === "in any order" ? all.map(textOf).toSorted() : all)
        same(
          inOrder(reached.inFlight),
          inOrder(messagesOf(list)),
          `${scenario}: what is in flight, ${free ?? "in order"}`,
        )
      }
    }),
  )

/** Parses `propose x` or an event type. */
const eventOf = (text: string): unknown => {
  const [type, command] = text.split(" ")
  return { type, ...(command !== undefined && { command }) }
}
