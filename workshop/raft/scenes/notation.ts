/**
 * The short form in which a scene's actions are written in files and in links.
 * `scene-action.ts` says what each action does.
 * - `t1 h1 c1 p1 r1 m1 k1 g1`: an action at n1, with one of the letters in `serverLetters`
 * - `x1 u1 i1 j1`: n1 stops, starts, is cut off by a network partition, or is reconnected
 * - `p1:INCR`: n1 receives this command
 * - `o1:%5B5%5D`: n1 receives exactly this command, which is JSON, escaped as in a URL
 * - `V12`: the newest in-flight RequestVote from n1 to n2 is delivered; `V12.1`: the one before it. `messageLetters`
 *   has the other types. With a trailing `-`, the message is lost; with `+`, a copy stays in flight.
 */
import type { Json, ServerId } from "../../../projects/03-planning/contract.ts"
import { commonPrefixLength } from "../../lib/common-prefix.ts"
import type { MessageAction, OutageAction, SceneAction, ServerAction } from "./scene-action.ts"

const serverLetters = new Map<(ServerAction | OutageAction)["type"], string>([
  ["timeout", "t"],
  ["heartbeat", "h"],
  ["crash", "c"],
  ["propose", "p"],
  ["repeat", "r"],
  ["members", "m"],
  ["compact", "k"],
  ["read", "g"],
  ["stop", "x"],
  ["start", "u"],
  ["partition", "i"],
  ["reconnect", "j"],
])

const messageLetters = new Map([
  ["RequestVote", "V"],
  ["RequestVoteResponse", "v"],
  ["AppendEntries", "A"],
  ["AppendEntriesResponse", "a"],
  ["InstallSnapshot", "S"],
  ["InstallSnapshotResponse", "s"],
  ["Confirm", "Q"],
  ["ConfirmResponse", "q"],
])

const endings = new Map<MessageAction["type"], string>([
  ["deliver", ""],
  ["drop", "-"],
  ["duplicate", "+"],
])

/** Looks up a letter or an ending in reverse. */
const meaningOf = <T>(text: string | undefined, signs: ReadonlyMap<T, string>): T | undefined =>
  [...signs.keys()].find((key) => signs.get(key) === text)

const digitOf = (server: ServerId): string => server.slice("n".length)

export function formatAction(action: SceneAction): string {
  if ("messageType" in action) {
    const { type, messageType, from, to, newer } = action
    const letter = messageLetters.get(messageType) ?? "?"
    const age = newer === 0 ? "" : `.${newer}`
    return `${letter}${digitOf(from)}${digitOf(to)}${age}${endings.get(type) ?? ""}`
  }

  const digit = digitOf(action.server)
  if (action.type === "proposeNamed") return `p${digit}:${action.command}`
  if (action.type === "proposeExactly") return `o${digit}:${encodeURIComponent(JSON.stringify(action.command))}`
  return `${serverLetters.get(action.type) ?? "?"}${digit}`
}

export const formatActions = (actions: readonly SceneAction[]): string => actions.map(formatAction).join(" ")

/** Returns how many actions two runs have in common before they differ. Each action has exactly one short form. */
export const countSharedActions = (a: readonly SceneAction[], b: readonly SceneAction[]): number =>
  commonPrefixLength(a.map(formatAction), b.map(formatAction))

/** @throws Error if the text is not an action */
function parseAction(text: string): SceneAction {
  const action = parseServerAction(text) ?? parseMessageAction(text)
  if (!action) throw new Error(`invalid scene: unknown action ${text}`)
  return action
}

/** The longest run that the lab replays. At normal speed, three servers take about an hour for it. */
export const maxActions = 10_000

export function refuseTooManyActions(count: number): void {
  if (count <= maxActions) return
  throw new Error(`this run has ${count} actions, but the lab can show at most ${maxActions}. Use a shorter run`)
}

/** Parses actions that are separated by white space. */
export function parseActions(text: string): readonly SceneAction[] {
  const words = text.match(/\S+/g) ?? []
  refuseTooManyActions(words.length)
  return words.map(parseAction)
}

function parseServerAction(text: string): SceneAction | undefined {
  const [, letter, digit, command] = /^([a-z])([1-9])(?::(\S+))?$/.exec(text) ?? []
  if (digit === undefined) return undefined

  const server = `n${digit}`
  if (command === undefined) {
    const type = meaningOf(letter, serverLetters)
    return type && { type, server }
  }

  if (letter === "p" && /^[\w=]+$/.test(command)) return { type: "proposeNamed", server, command }
  if (letter !== "o") return undefined

  try {
    return { type: "proposeExactly", server, command: JSON.parse(decodeURIComponent(command)) as Json }
  } catch {
    return undefined // the text is damaged
  }
}

function parseMessageAction(text: string): MessageAction | undefined {
  const [, letter, from = "", to = "", newer = "0", ending] = /^(\w)([1-9])([1-9])(?:\.(\d+))?([-+]?)$/.exec(text) ?? []
  const messageType = meaningOf(letter, messageLetters)
  const type = meaningOf(ending, endings)
  if (messageType === undefined || type === undefined) return undefined

  return { type, messageType, from: `n${from}`, to: `n${to}`, newer: Number(newer) }
}
