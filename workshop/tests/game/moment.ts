/** The facts against which a sentence of the game is checked. Nothing here uses the code that words the sentences. */
import { expect } from "vitest"
import type { Entry, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Move } from "../../game/moves.ts"
import type { Step } from "../../game/play.ts"
import type { Input, Position, Result } from "../../game/position.ts"
import type { AnyMessage } from "../../raft/scenes/scene.ts"

/** One step or, for the sentences at the end of a move, the whole move. */
export interface Moment {
  readonly move: Move
  readonly was: Position
  readonly now: Position
  readonly input: Input | AnyMessage | null
  readonly effects: Result["effects"]
  /** The steps of the move so far. */
  readonly steps: readonly Step[]
}

/** A kind of sentence, and whether it is true. The check gets the expression's groups. */
export type Row = readonly [RegExp, (moment: Moment, ...groups: string[]) => boolean]

const find = ({ nodes }: Position, id: string): RaftNode =>
  nodes.find((node) => node.id === id) ?? expect.fail(`there is no server ${id}`)

export const was = (moment: Moment, id: string): RaftNode => find(moment.was, id)
export const now = (moment: Moment, id: string): RaftNode => find(moment.now, id)

export const nameOf = ({ command }: Entry): string =>
  typeof command === "string" ? command : command === null ? "a blank entry" : "a list of members"

export const namesIn = ({ log }: RaftNode): readonly string[] => log.entries.map(nameOf)

export const isWrite = (name: string): boolean => /^[A-Z]$/.test(name)

/** The entries that a server treats as saved. */
export const filled = (node: RaftNode): readonly string[] => namesIn(node).slice(0, node.commitIndex)

/** The names in `A, B and C`. */
export const listed = (text: string): readonly string[] => (text === "an empty list" ? [] : text.split(/, | and /))

export const wasSaved = ({ saved }: Position, name: string): boolean =>
  saved.some(({ entry }) => entry.command === name)

export const lastTerm = ({ log }: RaftNode): number => log.entries.at(-1)?.term ?? 0

export const leads = (node: RaftNode, term: string): boolean => node.role === "leader" && node.currentTerm === +term

/** The message that arrives, if it is of this type. */
export function got<Type extends AnyMessage["type"]>({ input }: Moment, type: Type) {
  const isOfType = (each: Moment["input"]): each is Extract<AnyMessage, { type: Type }> => each?.type === type
  return isOfType(input) ? input : undefined
}

export const messageOf = ({ input }: Pick<Moment, "input">): AnyMessage | undefined =>
  input && "from" in input ? input : undefined

export const replyIn = ({ effects }: Pick<Moment, "effects">): AnyMessage | undefined =>
  effects
    .flatMap((effect) => (effect.type === "send" ? [effect.message] : []))
    .find(({ type }) => /Response/.test(type))

/** @param request  the message that is answered; a reply with another term is a no, whatever else it says */
export function agrees(reply: AnyMessage | undefined, request?: AnyMessage): boolean | undefined {
  if (!reply) return undefined
  if ("voteGranted" in reply) return reply.voteGranted
  return "success" in reply ? reply.success : reply.term === (request ?? reply).term
}

/** Whether `id` gets a request, and answers it like this. */
export const answers = (moment: Moment, id: string, yes: boolean | undefined): boolean =>
  messageOf(moment)?.to === id && agrees(replyIn(moment), messageOf(moment)) === yes

export const hasEffect = ({ effects }: Pick<Moment, "effects">, type: string): boolean =>
  effects.some((effect) => effect.type === type)

/** Which of `servers` a leader believes to have an entry. */
export function believedHolders(leader: RaftNode, name: string, servers = leader.voters): number {
  const index = namesIn(leader).lastIndexOf(name) + 1
  return index === 0 ? NaN : servers.filter((id) => id === leader.id || (leader.matchIndex[id] ?? 0) >= index).length
}
