/** Helpers for the tests of `act`, which performs one action on a cluster state (a `World`). */
import { assertTrue, assertMatches, assertEqual, requireOnlyFields } from "#suite"
import type { Effect, Message, RaftEvent, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Acted, Action, Raft, World } from "../../../projects/08-testing/contract.ts"
import { server, servers } from "../../support/raft/build.ts"
import { toyProtocol } from "../../support/protocols/toy-protocol.ts"
import { formatMessage, formatNode } from "../../support/raft/format.ts"
import { emptyHistory } from "../../support/reference.ts"
import { project } from "./project.ts"
import { formatAction, canonicalJson } from "./format.ts"

/**
 * Makes a cluster state with these messages in flight. The messages are copied, so that code which compares messages by
 * identity and not by value fails.
 */
export function worldOf(
  inFlight: readonly Message[],
  nodes: readonly RaftNode[] = servers(3).map((id) => server(id)),
): World {
  return { nodes, inFlight: inFlight.map((message) => ({ ...message })), history: emptyHistory }
}

export function formatWorld({ nodes, inFlight }: World): string {
  const messages = inFlight.length === 0 ? "nothing" : inFlight.map(formatMessage).join("; ")
  return `${nodes.map((node) => formatNode(node)).join("\n")}\nin flight: ${messages}`
}

/** Performs an action, failing the test if the action is impossible. */
export function actOrFail(raft: Raft, world: World, action: Action): Acted {
  const acted = project.act(raft, world, action)
  assertTrue(acted !== null, {
    scenario: `${formatWorld(world)}\n${formatAction(action)}`,
    expected: "a new cluster state",
    got: "null",
  })
  return acted ?? { world, transition: null }
}

/** A test case for `act`: one action on three servers that count their events. */
interface ActCase {
  readonly inFlight: readonly Message[]
  readonly action: Action
  /** What a server sends after any event. Default: nothing. */
  readonly sends?: readonly Message[]
  /** The server that must receive an event, and that event. */
  readonly receives: readonly [ServerId, RaftEvent] | null
  /** What must be in flight afterwards. */
  readonly after: readonly Message[]
  readonly inAnyOrder?: boolean
}

/** Performs the action of a test case. Checks which server received which event, and what is in flight afterwards. */
export function assertAct(actCase: ActCase): void {
  requireOnlyFields(actCase, ["inFlight", "action", "sends", "receives", "after", "inAnyOrder"])
  const { inFlight, action, sends = [], receives, after, inAnyOrder = false } = actCase

  const got: unknown[] = []
  const effects: readonly Effect[] = [{ type: "resetElectionTimer" }, { type: "refused", leader: null }]
  const raft = toyProtocol((node, event) => {
    got.push([node.id, event])
    return { set: { commitIndex: node.commitIndex + 1 }, send: sends.map((message) => ({ ...message })), effects }
  })

  const world = worldOf(inFlight)
  const scenario = `${formatWorld(world)}\n${formatAction(action)}`
  const { world: reached, transition } = actOrFail(raft, world, action)

  const [id = "nobody"] = receives ?? []
  assertMatches(got, receives ? [receives] : [], `${scenario}: which server received what`)
  assertEqual(transition?.after.id ?? "nobody", id, `${scenario}: the transition's server`)

  const nodes = world.nodes.map((node) => (node.id === id ? { ...node, commitIndex: 1 } : node))
  assertEqual(reached.nodes, nodes, `${scenario}; each server counts its events: the servers afterwards`)

  const inOrder = (all: readonly Message[]) => (inAnyOrder ? all.map(canonicalJson).toSorted() : all)
  const order = inAnyOrder ? "in any order" : "in order"
  assertEqual(inOrder(reached.inFlight), inOrder(after), `${scenario}: what is in flight, ${order}`)
}
