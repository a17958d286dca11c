/** The actions that a scene consists of, and how they relate to the actions of project 8. */
import type { Json, Message, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Action, Project as Testing, Raft, Schedule, World } from "../../../projects/08-testing/contract.ts"
import { snapshotCommand } from "../program/program-node.ts"
import { isSame } from "../../lib/is-same.ts"

/**
 * An action of a scene. Project 8's `Action` contains a whole message or command, and so fits only one run. This one
 * only says how to find it, so a scene can be replayed on code that sends slightly different messages.
 */
export type SceneAction = ServerAction | OutageAction | NamedProposal | ExactProposal | MessageAction

/**
 * Something that happens at one server. A timer fires (`timeout`, `heartbeat`), the server crashes, or it receives:
 * - `propose`: the next of the commands `x=1`, `x=2`, …
 * - `repeat`: the last command again
 * - `members` (project 11 only): a request to change the membership to all servers, or to the first three if all are
 *   already members
 * - `compact` (project 11 or a program): a request to compact its log
 * - `read` (project 11 only): a client's read. The reads of a scene are numbered from 1
 */
export interface ServerAction {
  readonly type: "timeout" | "heartbeat" | "crash" | "propose" | "repeat" | "members" | "compact" | "read"
  readonly server: ServerId
}

/**
 * An outage begins or ends. `stop` is a crash after which the server stays down until `start`. `partition` cuts the
 * server off from all others until `reconnect`. See `outages.ts`.
 */
export interface OutageAction {
  readonly type: "stop" | "start" | "partition" | "reconnect"
  readonly server: ServerId
}

/** The server receives a one-word command instead of the next of `x=1`, `x=2`, …, and `repeat` sends it again. */
interface NamedProposal {
  readonly type: "proposeNamed"
  readonly server: ServerId
  readonly command: string
}

/** The server receives any command, which does not count among the numbered ones. A program's choices are like this. */
export interface ExactProposal {
  readonly type: "proposeExactly"
  readonly server: ServerId
  readonly command: Json
}

/** A message is delivered, is lost, or is delivered while a copy stays in flight. */
export interface MessageAction {
  readonly type: "deliver" | "drop" | "duplicate"
  readonly messageType: string
  readonly from: ServerId
  readonly to: ServerId
  /** How many newer messages of this type are in flight from the same sender to the same receiver. */
  readonly newer: number
}

/** Operator requests and reads are sent as client commands that start with these words. */
const requests = ["members", snapshotCommand, "read", "choose"] as const

/** Returns the type of an operator request or a read; `null` for other actions. */
export function requestOf(action: Action): (typeof requests)[number] | null {
  if (action.type !== "propose" || typeof action.command !== "string") return null

  const [word] = action.command.split(" ")
  return requests.find((request) => request === word) ?? null
}

/** Whether an action sends a new one of the scene's numbered commands. */
export const isNewProposal = ({ type }: SceneAction): boolean => type === "propose" || type === "proposeNamed"

/**
 * Finds out what one of a scene's actions means in a cluster. This can depend on the actions before it.
 * @returns `null` if no such message is in flight, or if the action changes only the outages
 */
export function resolveAction(
  actions: readonly SceneAction[],
  at: number,
  { inFlight, nodes }: Pick<World, "inFlight" | "nodes">,
): Action | null {
  const action = actions[at]
  if (!action) return null

  if ("messageType" in action) {
    const message = messagesLike(action, inFlight).at(-1 - action.newer)
    return message ? { type: action.type, message } : null
  }

  const { server } = action
  const propose = (command: Json): Action => ({ type: "propose", server, command })
  const soFar = actions.slice(0, at + 1)

  switch (action.type) {
    case "timeout":
    case "heartbeat":
    case "crash":
      return { type: action.type, server }
    case "stop":
      return { type: "crash", server }
    case "start":
    case "partition":
    case "reconnect":
      return null
    case "propose":
    case "repeat":
      return propose(latestCommand(soFar))
    case "proposeNamed":
    case "proposeExactly":
      return propose(action.command)
    case "members":
      return propose(membershipRequest(server, nodes))
    case "compact":
      return propose(snapshotCommand)
    case "read":
      return propose(`read ${soFar.filter(({ type }) => type === "read").length}`)
  }
}

function latestCommand(actions: readonly SceneAction[]): string {
  const proposals = actions.filter(isNewProposal)
  const latest = proposals.at(-1)
  return latest?.type === "proposeNamed" ? latest.command : `x=${proposals.length}`
}

function membershipRequest(server: string, nodes: World["nodes"]): string {
  const all = nodes.map(({ id }) => id)
  const hasAllServers = nodes.find(({ id }) => id === server)?.voters.length === all.length
  const members = hasAllServers ? all.slice(0, 3) : all
  return ["members", ...members].join(" ")
}

/** Returns the messages in flight that have this type, sender and receiver. The oldest comes first. */
function messagesLike(
  { messageType, from, to }: Pick<MessageAction, "messageType" | "from" | "to">,
  inFlight: World["inFlight"],
): readonly Message[] {
  return inFlight.filter((message) => message.type === messageType && message.from === from && message.to === to)
}

/** The reverse of `resolveAction`. An ordinary proposal loses its command, and becomes the next numbered one. */
export function toSceneAction(action: Action, world: Pick<World, "inFlight">): SceneAction {
  if ("message" in action) return toMessageAction(action.type, action.message, world)
  if (action.type !== "propose") return { type: action.type, server: action.server }

  const request = requestOf(action)
  return request === "choose" ? toExactProposal(action) : { type: request ?? "propose", server: action.server }
}

/**
 * Converts an action on a message to a scene's action, which identifies the message by its type, sender and receiver,
 * and by how many newer such messages are in flight.
 */
export function toMessageAction(
  type: MessageAction["type"],
  message: Message,
  { inFlight }: Pick<World, "inFlight">,
): MessageAction {
  const kind = { messageType: message.type, from: message.from, to: message.to }
  const matching = messagesLike(kind, inFlight)

  let index = matching.indexOf(message)
  if (index === -1) index = matching.findIndex((other) => isSame(other, message))

  return { type, ...kind, newer: matching.length - 1 - index }
}

export function toExactProposal({ server, command }: Extract<Action, { readonly type: "propose" }>): ExactProposal {
  return { type: "proposeExactly", server, command }
}

/** Converts a whole schedule. A command that was proposed before becomes a `repeat`. */
export function toSceneActions(
  testing: Pick<Testing, "begin" | "act">,
  raft: Raft,
  { servers, actions }: Schedule,
): readonly SceneAction[] {
  let world = testing.begin(raft, servers)
  const commands = new Set<string>()

  return actions.map((action) => {
    let converted = toSceneAction(action, world)
    if (action.type === "propose" && requestOf(action) === null) {
      const command = JSON.stringify(action.command)
      if (commands.has(command)) converted = { type: "repeat", server: action.server }
      commands.add(command)
    }

    world = worldAfter(testing, raft, world, action)
    return converted
  })
}

export function worldAfter(testing: Pick<Testing, "act">, raft: Raft, world: World, action: Action): World {
  try {
    return testing.act(raft, world, action)?.world ?? world
  } catch {
    return world // a step that throws an error ends the scene
  }
}
