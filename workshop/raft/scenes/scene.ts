/** Scenes, which the lab shows: the notation for their actions, their file format, and links that contain one. */
import * as z from "zod/mini"
import type { Json, Message } from "../../../projects/03-planning/contract.ts"
import type { Action, Project as Testing, Raft, Schedule, World } from "../../../projects/08-testing/contract.ts"
import type {
  Confirm,
  ConfirmResponse,
  InstallSnapshot,
  InstallSnapshotResponse,
} from "../../../projects/11-the-rest-of-raft/contract.ts"
import { snapshotCommand } from "../program/program-node.ts"

/** All messages that can be shown. Project 11 adds a few to project 8's. */
export type AnyMessage = Message | InstallSnapshot | InstallSnapshotResponse | Confirm | ConfirmResponse

export function isYes(answer: AnyMessage): boolean {
  if ("voteGranted" in answer) return answer.voteGranted
  if ("success" in answer) return answer.success
  if ("installed" in answer) return answer.installed
  return answer.type === "ConfirmResponse"
}

/** A sequence of actions on a new cluster. Everything else in the lab is derived from it. */
export interface Scene {
  readonly title: string
  readonly servers: number
  /**
   * The Raft that its notes describe: `projects`, `solutions`, `project-11`, `solutions-11`, `program`, or a changed
   * Raft's id.
   */
  readonly raft: string
  /** Written in the notation described below. */
  readonly actions: readonly string[]
  /** Explanations, each shown after a given number of actions. */
  readonly notes: readonly Note[]
}

const note = z.object({
  text: z.string(),
  /**
   * Whether the reader is asked to predict the reply to the next request or, if there is none, to answer the question
   * in `text`.
   */
  ask: z.optional(z.boolean()),
  /** The servers that are isolated in the steps before this note. */
  away: z.optional(z.array(z.string())),
})

export interface Note extends z.infer<typeof note> {
  readonly at: number
}

/**
 * A scene's name for the Raft behind `--program`. The command itself is never stored, so that opening a scene cannot
 * run one.
 */
export const programInScenes = "program"

/** The names of our Rafts, each with the name of the learner's. */
export const counterparts = [
  ["solutions", "projects"],
  ["solutions-11", "project-11"],
] as const

/** The label of a changed Raft. */
export const describeChange = ({ what, isSafe }: { readonly what: string; readonly isSafe: boolean }): string =>
  `our Raft with ${isSafe ? "a harmless change" : "a planted bug"}: ${what}`

/** A course scene that was written for our Raft opens on the learner's. */
export const raftForLearner = ({ raft }: Pick<Scene, "raft">): string =>
  counterparts.find(([ours]) => ours === raft)?.[1] ?? raft

export const newScene = (servers: number): Scene => ({
  title: "The Raft lab",
  servers,
  raft: "projects",
  actions: [],
  notes: [],
})

/** The smallest and largest cluster sizes that the lab can show. */
export const sizes = { min: 2, max: 7 } as const

/**
 * A short notation for actions:
 * - `t1 h1 p1 c1`: n1's election timer fires; its heartbeat timer fires; it receives a client command; it crashes
 * - `p1:INCR`: n1 receives this command instead of the next of `x=1`, `x=2`, …
 * - `o1:%5B5%5D`: n1 receives some other command, which is JSON, escaped as in a URL. A program's choices are such
 *   commands
 * - `r1`: n1 receives the last command again
 * - `m1 k1` (project 11 only): n1 is asked to change the membership to all servers (or to the first three, if all are
 *   already members); n1 compacts its log, which a program can do too
 * - `g1` (project 11 only): a client reads from n1. The reads of a scene are numbered from 1
 * - `V12`: the newest in-flight RequestVote from n1 to n2 is delivered; `V12.1`: the one before it; `v`, `A`, `a`,
 *   `S`, `s`, `Q` (Confirm) and `q`: the other message types. With a trailing `-`, the message is lost; with `+`, a
 *   copy stays in flight.
 * Messages are identified by type rather than content, so scenes can be replayed on code that sends slightly different
 * messages.
 */
const notation = /^(?:[thprcmkg][1-9]|p[1-9]:[\w=]+|o[1-9]:\S+|[VvAaSsQq][1-9][1-9](?:\.\d+)?[-+]?)$/

const serverActions = { t: "timeout", h: "heartbeat", p: "propose", c: "crash" } as const
const messageTypes: Readonly<Record<string, string>> = {
  V: "RequestVote",
  v: "RequestVoteResponse",
  A: "AppendEntries",
  a: "AppendEntriesResponse",
  S: "InstallSnapshot",
  s: "InstallSnapshotResponse",
  Q: "Confirm",
  q: "ConfirmResponse",
}

/** Operator requests and reads are sent as client commands that start with these words. */
const requests = { m: "members", k: snapshotCommand, g: "read", o: "choose" } as const

/** Returns the type of an operator request or a read; `null` for other actions. */
export function requestOf(action: Action): (typeof requests)[keyof typeof requests] | null {
  if (action.type !== "propose" || typeof action.command !== "string") return null

  const [word] = action.command.split(" ")
  return Object.values(requests).find((request) => request === word) ?? null
}

/**
 * Parses one of a scene's actions.
 * @returns `null` if no such message is in flight
 */
export function parseAction(
  actions: readonly string[],
  at: number,
  { inFlight, nodes }: Pick<World, "inFlight" | "nodes">,
): Action | null {
  const text = actions[at] ?? ""
  const [kind = "", serverNumber = ""] = text
  const server = `n${serverNumber}`
  const propose = (command: Json): Action => ({ type: "propose", server, command })
  const actionsSoFar = (letter: string) => actions.slice(0, at + 1).filter((action) => action.startsWith(letter))

  switch (kind) {
    case "t":
    case "h":
    case "c":
      return { type: serverActions[kind], server }
    case "p":
    case "r": {
      const proposals = actionsSoFar("p")
      const namedCommand = proposals.at(-1)?.split(":")[1]
      return propose(namedCommand ?? `x=${proposals.length}`)
    }
    case "o":
      return propose(exactCommandIn(text) ?? null)
    case "m":
      return propose(membershipRequest(server, nodes))
    case "k":
      return propose(requests.k)
    case "g":
      return propose(`${requests.g} ${actionsSoFar("g").length}`)
    default:
      return parseMessageAction(text, inFlight)
  }
}

function membershipRequest(server: string, nodes: World["nodes"]): string {
  const all = nodes.map(({ id }) => id)
  const hasAllServers = nodes.find(({ id }) => id === server)?.voters.length === all.length
  const members = hasAllServers ? all.slice(0, 3) : all
  return [requests.m, ...members].join(" ")
}

/** Parses an action such as `V12.1+`. Returns `null` if no such message is in flight. */
function parseMessageAction(text: string, inFlight: World["inFlight"]): Action | null {
  const [kind = "", from = "", to = ""] = text
  const newer = Number(/\.(\d+)/.exec(text)?.[1] ?? 0)
  const type = messageTypes[kind] ?? ""

  const matching = inFlight.filter((message) => matches(message, type, `n${from}`, `n${to}`))
  const message = matching.at(-1 - newer)
  if (!message) return null

  if (text.endsWith("-")) return { type: "drop", message }
  return { type: text.endsWith("+") ? "duplicate" : "deliver", message }
}

/** Formats an action. The notation for a message depends on which other messages are in flight. */
export function formatAction(action: Action, { inFlight }: Pick<World, "inFlight">): string {
  if (action.type === "propose" && requestOf(action) === "choose") return formatExactly(action)
  if ("server" in action) {
    const letter = letterOf({ ...serverActions, ...requests }, requestOf(action) ?? action.type)
    return letter + action.server.slice(1)
  }

  const { type, from, to } = action.message
  const matching = inFlight.filter((message) => matches(message, type, from, to))
  let position = matching.indexOf(action.message)
  if (position === -1) position = matching.findIndex((message) => isSame(message, action.message))

  const newer = matching.length - 1 - position
  const age = newer === 0 ? "" : `.${newer}`
  const end = { deliver: "", drop: "-", duplicate: "+" }[action.type]
  return `${letterOf(messageTypes, type)}${from.slice(1)}${to.slice(1)}${age}${end}`
}

/** Formats a proposal with its command. */
export const formatExactly = ({ server, command }: Extract<Action, { readonly type: "propose" }>): string =>
  `o${server.slice(1)}:${encodeURIComponent(JSON.stringify(command))}`

/** The reverse of `formatExactly`; `undefined` if the text is damaged. */
function exactCommandIn(text: string): Json | undefined {
  try {
    return JSON.parse(decodeURIComponent(text.slice("o1:".length))) as Json
  } catch {
    return undefined
  }
}

/** Returns the label for a command in a log diagram. */
export function commandName(command: unknown): string {
  if (typeof command === "string") return command
  if (command === null || command === undefined) return "no-op"
  return typeof command === "object" && "type" in command ? "members" : JSON.stringify(command)
}

export function formatSchedule(
  testing: Pick<Testing, "begin" | "act">,
  raft: Raft,
  { servers, actions }: Schedule,
): readonly string[] {
  let world = testing.begin(raft, servers)
  const commands = new Set<string>()

  return actions.map((action) => {
    let written = formatAction(action, world)
    if (action.type === "propose" && requestOf(action) === null) {
      const command = JSON.stringify(action.command)
      if (commands.has(command)) written = `r${action.server.slice(1)}`
      commands.add(command)
    }

    world = worldAfter(testing, raft, world, action)
    return written
  })
}

export function worldAfter(testing: Pick<Testing, "act">, raft: Raft, world: World, action: Action): World {
  try {
    return testing.act(raft, world, action)?.world ?? world
  } catch {
    return world // a step that throws an error ends the scene
  }
}

const matches = (message: Message, type: string, from: string, to: string): boolean =>
  message.type === type && message.from === from && message.to === to

export const isSame = (a: unknown, b: unknown): boolean => a === b || JSON.stringify(a) === JSON.stringify(b)

function letterOf(letters: Readonly<Record<string, string>>, type: string): string {
  return Object.keys(letters).find((letter) => letters[letter] === type) ?? "?"
}

/** The file format. Each note is keyed by the number of actions before it. */
const schema = z.object({
  version: z.literal(2, "saved by another version of the lab: update the workshop and open it again"),
  title: z.string(),
  servers: z.int().check(z.minimum(sizes.min), z.maximum(sizes.max)),
  raft: z.string(),
  actions: z.string(),
  notes: z.optional(z.record(z.string(), z.union([z.string(), note]))),
})

export function formatScene({ actions, notes, ...scene }: Scene): string {
  const notesByPosition: Record<number, unknown> = {}
  for (const { at, text, ...options } of notes) {
    notesByPosition[at] = Object.keys(options).length === 0 ? text : { text, ...options }
  }

  const json = { version: 2, ...scene, actions: actions.join(" "), notes: notesByPosition }
  return JSON.stringify(json, null, 2) + "\n"
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new Error("invalid scene: not valid JSON. Is the file complete?", { cause: error })
  }
}

function isValidAction(text: string): boolean {
  if (!notation.test(text)) return false
  return !text.startsWith("o") || exactCommandIn(text) !== undefined
}

/**
 * Parses a scene file.
 * @throws Error identifying the invalid field
 */
export function parseScene(text: string): Scene {
  const parsed = schema.safeParse(parseJson(text))
  if (!parsed.success) throw new Error(`invalid scene: ${z.prettifyError(parsed.error)}`)

  const { title, servers, raft, notes = {} } = parsed.data
  const actions = parsed.data.actions.match(/\S+/g) ?? []
  const invalid = actions.find((action) => !isValidAction(action))
  if (invalid !== undefined) throw new Error(`invalid scene: unknown action ${invalid}`)

  const list = Object.entries(notes).map(([at, note]) => ({
    at: Number(at),
    ...(typeof note === "string" ? { text: note } : note),
  }))
  return { title, servers, raft, actions, notes: list }
}

/** Encodes a scene for a URL fragment. A scene of 200 actions takes about 500 characters. */
export async function toLink(scene: Scene): Promise<string> {
  const bytes = new TextEncoder().encode(formatScene(scene))
  return toBase64Url(await transform(bytes, new CompressionStream("deflate-raw")))
}

/** Pages use this file too, and browsers have no `Buffer`. */
function toBase64Url(bytes: Uint8Array): string {
  const text = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""))
  return text.replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "")
}

function fromBase64Url(text: string): Uint8Array<ArrayBuffer> {
  const binary = atob(text.replaceAll("-", "+").replaceAll("_", "/"))
  return Uint8Array.from(binary, (character) => character.charCodeAt(0))
}

/**
 * Decodes a scene from a link.
 * @throws Error explaining the problem
 */
export async function fromLink(link: string): Promise<Scene> {
  let text: string
  try {
    const bytes = await transform(fromBase64Url(link), new DecompressionStream("deflate-raw"))
    text = new TextDecoder().decode(bytes)
  } catch {
    throw new Error("this link is incomplete. Ask for a new link or for the scene file")
  }
  return parseScene(text)
}

async function transform(
  bytes: Uint8Array<ArrayBuffer>,
  stream: CompressionStream | DecompressionStream,
): Promise<Uint8Array> {
  const out = new Blob([bytes]).stream().pipeThrough(stream)
  return new Uint8Array(await new Response(out).arrayBuffer())
}
