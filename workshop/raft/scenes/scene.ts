/**
 * A scene is a recorded run of a cluster, which the lab replays. This file has its file format, and the links that
 * contain one.
 */
import * as z from "zod/mini"
import type { Message } from "../../../projects/03-planning/contract.ts"
import type {
  Confirm,
  ConfirmResponse,
  InstallSnapshot,
  InstallSnapshotResponse,
} from "../../../projects/11-the-rest-of-raft/contract.ts"
import type { SceneAction } from "./scene-action.ts"
import { formatActions, parseActions } from "./notation.ts"
import { maxInputBytes, readLimitedText, TooLarge } from "../../lib/limited-text.ts"

/** All messages that can be shown. Project 11 adds a few to project 8's. */
export type AnyMessage = Message | InstallSnapshot | InstallSnapshotResponse | Confirm | ConfirmResponse

/**
 * Whether a message comes from a Raft behind `--program`. Such a message has a name and a description instead of the
 * usual fields.
 */
export const isProgramMessage = <M extends AnyMessage>(message: M): message is M & { name: string; text: string } =>
  "body" in message

export const messageName = (message: AnyMessage): string => (isProgramMessage(message) ? message.name : message.type)

/** Whether a message is a reply that grants or accepts its request. */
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
   * The Raft that its notes describe: `mine`, `reference`, `mine-11`, `reference-11`, `program`, or a changed
   * Raft's id.
   */
  readonly raft: string
  readonly actions: readonly SceneAction[]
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
  /** If the recorded run failed here without violating a property, as when it was stuck: how, in one sentence. */
  failure: z.optional(z.string()),
})

export interface Note extends z.infer<typeof note> {
  readonly at: number
}

/**
 * A scene's name for the Raft behind `--program`. The command itself is never stored, so that opening a scene cannot
 * run one.
 */
export const programInScenes = "program"

/** Pairs the name of each reference Raft with the name of the student's version of it. */
export const referenceAndStudentNames = [
  ["reference", "mine"],
  ["reference-11", "mine-11"],
] as const

/** The names of the Rafts for which the built site has a module. */
export const raftsOnSite = (changed: readonly { readonly id: string }[]): readonly string[] => [
  ...referenceAndStudentNames.map(([reference]) => reference),
  ...changed.map(({ id }) => id),
]

/** The label of a changed Raft. */
export const describeChange = ({
  description,
  isSafe,
}: {
  readonly description: string
  readonly isSafe: boolean
}): string => `the reference Raft with ${isSafe ? "a harmless change" : "a planted bug"}: ${description}`

/**
 * Returns the Raft on which a course scene opens: the student's own if the scene was written for the reference, and
 * otherwise the scene's.
 */
export const raftForStudent = ({ raft }: Pick<Scene, "raft">): string =>
  referenceAndStudentNames.find(([reference]) => reference === raft)?.[1] ?? raft

/** The title of a scene that begins without actions, and that the lab runs by itself. */
export const freePlayTitle = "Free play"

export const newScene = (servers: number): Scene => ({
  title: freePlayTitle,
  servers,
  raft: "mine",
  actions: [],
  notes: [],
})

/** The smallest and largest cluster sizes that the lab can show. */
export const sizes = { min: 2, max: 7 } as const

const expectedSize = `expected ${sizes.min} to ${sizes.max} servers, which is what the lab can show`
export const serverCount = z
  .int(expectedSize)
  .check(z.minimum(sizes.min, expectedSize), z.maximum(sizes.max, expectedSize))

/** Returns the label for a command in a log diagram. */
export function commandName(command: unknown): string {
  if (typeof command === "string") return command
  if (command === null || command === undefined) return "no-op"
  return typeof command === "object" && "type" in command ? "members" : JSON.stringify(command)
}

const stepNumber = z.string().check(z.regex(/^(0|[1-9]\d*)$/))

/** The file format. Each note is keyed by the number of actions before it. */
const schema = z.object({
  version: z.literal(2, "saved by another version of the lab: update the workshop and open it again"),
  title: z.string(),
  servers: serverCount,
  raft: z.string(),
  actions: z.string(),
  notes: z.optional(
    z.record(stepNumber, z.union([z.string(), note]), "expected notes with a step's number as each key"),
  ),
})

export function formatScene({ actions, notes, ...scene }: Scene): string {
  const notesByPosition: Record<number, unknown> = {}
  for (const { at, text, ...options } of notes) {
    notesByPosition[at] = Object.keys(options).length === 0 ? text : { text, ...options }
  }

  const json = { version: 2, ...scene, actions: formatActions(actions), notes: notesByPosition }
  return JSON.stringify(json, null, 2) + "\n"
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new Error("invalid scene: not valid JSON. Is the file complete?", { cause: error })
  }
}

/**
 * Parses a scene file.
 * @throws Error identifying the invalid field
 */
export function parseScene(text: string): Scene {
  if (text.length > maxInputBytes) throw new TooLarge("the scene")

  const parsed = schema.safeParse(parseJson(text))
  if (!parsed.success) throw new Error(`invalid scene: ${z.prettifyError(parsed.error)}`)

  const { title, servers, raft, notes = {} } = parsed.data
  const actions = parseActions(parsed.data.actions)

  const list = Object.entries(notes).map(([at, note]) => ({
    at: Number(at),
    ...(typeof note === "string" ? { text: note } : note),
  }))
  return { title, servers, raft, actions, notes: list }
}

/** Encodes a scene for a URL fragment. A scene of 200 actions takes about 500 characters. */
export async function toLink(scene: Scene): Promise<string> {
  const compressed = new Blob([formatScene(scene)]).stream().pipeThrough(new CompressionStream("deflate-raw"))
  return toBase64Url(new Uint8Array(await new Response(compressed).arrayBuffer()))
}

/** Encodes bytes as URL-safe Base64. It does not use `Buffer`, because this file also runs in the browser. */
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
    text = await readLimitedText(decompress(fromBase64Url(link)), "the scene in this link")
  } catch (error) {
    if (error instanceof TooLarge) throw error
    throw new Error("this link is incomplete. Ask for a new link or for the scene file", { cause: error })
  }
  return parseScene(text)
}

/** Uses a reader, because not every browser can iterate over a stream. */
async function* decompress(bytes: Uint8Array<ArrayBuffer>): AsyncIterable<Uint8Array> {
  const reader = new Blob([bytes]).stream().pipeThrough<Uint8Array>(new DecompressionStream("deflate-raw")).getReader()
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) yield chunk.value
}
