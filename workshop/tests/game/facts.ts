/** The facts against which a sentence of the game is checked. Nothing here uses the code that words the sentences. */
import { expect } from "vitest"
import type { Entry, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Move } from "../../game/moves.ts"
import type { Step } from "../../game/play.ts"
import type { Input, GameState, StepResult } from "../../game/game-state.ts"
import type { AnyMessage } from "../../raft/scenes/scene.ts"

/** What happened in one step or, for the sentences at the end of a move, in the whole move. */
export interface Facts {
  readonly move: Move
  readonly before: GameState
  readonly after: GameState
  readonly input: Input | AnyMessage | null
  readonly effects: StepResult["effects"]
  /** The steps of the move so far. */
  readonly steps: readonly Step[]
}

/** A kind of sentence, and how to tell whether it is true. */
export interface SentenceCheck {
  readonly pattern: RegExp
  /** Gets the pattern's groups in order. A group that took no part in the match is an empty string. */
  readonly isTrue: (facts: Facts, ...groups: string[]) => boolean
}

const findNode = ({ nodes }: GameState, id: string): RaftNode =>
  nodes.find((node) => node.id === id) ?? expect.fail(`there is no server ${id}`)

export const nodeBefore = (facts: Facts, id: string): RaftNode => findNode(facts.before, id)
export const nodeAfter = (facts: Facts, id: string): RaftNode => findNode(facts.after, id)

/** What the game calls an entry. A client's write has a capital letter. */
export function nameOf({ command }: Entry): string {
  if (typeof command === "string") return command
  return command === null ? "a no-op entry" : "a list of members"
}

export const namesIn = ({ log }: RaftNode): readonly string[] => log.entries.map(nameOf)

export const isWrite = (name: string): boolean => /^[A-Z]$/.test(name)

/** The names of the entries that a server has committed. The game calls them "saved". */
export const committedNames = (node: RaftNode): readonly string[] => namesIn(node).slice(0, node.commitIndex)

/** The names in `A, B and C`. */
export const parseList = (text: string): readonly string[] => (text === "an empty list" ? [] : text.split(/, | and /))

export const wasSaved = ({ saved }: GameState, name: string): boolean =>
  saved.some(({ entry }) => entry.command === name)

export const lastTerm = ({ log }: RaftNode): number => log.entries.at(-1)?.term ?? 0

export const leads = (node: RaftNode, term: string): boolean =>
  node.role === "leader" && node.currentTerm === Number(term)

/** The message that arrives, if it is of this type. */
export function received<Type extends AnyMessage["type"]>({ input }: Facts, type: Type) {
  const isOfType = (value: Facts["input"]): value is Extract<AnyMessage, { type: Type }> => value?.type === type
  return isOfType(input) ? input : undefined
}

export const messageOf = ({ input }: Pick<Facts, "input">): AnyMessage | undefined =>
  input && "from" in input ? input : undefined

export const messagesIn = ({ effects }: Pick<Facts, "effects">): readonly AnyMessage[] =>
  effects.filter((effect) => effect.type === "send").map(({ message }) => message)

export const replyIn = (step: Pick<Facts, "effects">): AnyMessage | undefined =>
  messagesIn(step).find(({ type }) => type.includes("Response"))

/** Whether a reply says yes. A reply that has no field for that says yes if it has the term of its request. */
export function agrees(reply: AnyMessage | undefined, request?: AnyMessage): boolean | undefined {
  if (!reply) return undefined
  if ("voteGranted" in reply) return reply.voteGranted
  if ("success" in reply) return reply.success
  return request === undefined || reply.term === request.term
}

/** Whether the server `id` gets a request, and gives this answer. */
export function answers(facts: Facts, id: string, answer: "yes" | "no" | "nothing"): boolean {
  const request = messageOf(facts)
  if (request?.to !== id) return false

  const isYes = agrees(replyIn(facts), request)
  if (isYes === undefined) return answer === "nothing"
  return answer === (isYes ? "yes" : "no")
}

export const hasEffect = ({ effects }: Pick<Facts, "effects">, type: string): boolean =>
  effects.some((effect) => effect.type === type)

/** How many of `servers` a leader believes to have an entry. If it lacks the entry: NaN, which fails any comparison. */
export function believedHolders(leader: RaftNode, name: string, servers = leader.voters): number {
  const index = namesIn(leader).lastIndexOf(name) + 1
  if (index === 0) return NaN

  return servers.filter((id) => id === leader.id || (leader.matchIndex[id] ?? 0) >= index).length
}
