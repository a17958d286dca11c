/** The moves of the game, and their written form. `play.ts` says what each one does. */
import type { ServerId } from "../../projects/03-planning/contract.ts"

/** Which message of an exchange the player holds back, to deliver it in a later move. */
export type Hold = "request" | "reply"

export type Move =
  /** `server` times out until its term is above those of `voters`, asks each of them, and must win. */
  | { readonly kind: "elect"; readonly server: ServerId; readonly voters: readonly ServerId[] }
  /** A client sends the next write (A, B, …) to `server`. */
  | { readonly kind: "write"; readonly server: ServerId }
  /**
   * The leader `server` replicates its log to `other`: they exchange messages until neither server changes any more.
   */
  | { readonly kind: "replicate"; readonly server: ServerId; readonly other: ServerId; readonly hold: Hold | null }
  | { readonly kind: "restart"; readonly server: ServerId }
  /** The election timer of `server` fires once. */
  | { readonly kind: "timeout"; readonly server: ServerId }
  /**
   * The RequestVote of the candidate `server` reaches `other`, and the reply comes back. Repeating the move delivers a
   * duplicate of the request.
   */
  | { readonly kind: "requestVote"; readonly server: ServerId; readonly other: ServerId; readonly hold: Hold | null }
  /** The held message arrives, and its reply comes back. */
  | { readonly kind: "deliver" }
  /** An operator asks the leader `server` to make all servers members (project 11). */
  | { readonly kind: "addServers"; readonly server: ServerId }
  /**
   * A client reads from `server`. To confirm that it still leads, `server` can reach only the servers in `reachable`
   * (project 11).
   */
  | { readonly kind: "read"; readonly server: ServerId; readonly reachable: readonly ServerId[] }

/** A kind of move that a level can offer. */
export type MoveType = Move["kind"] | `${"replicate" | "requestVote"}, hold ${Hold}`

export const moveTypeOf = (move: Move): MoveType =>
  "hold" in move && move.hold !== null ? `${move.kind}, hold ${move.hold}` : move.kind

export const holdsMessage = (move: Move): boolean => "hold" in move && move.hold !== null

export function formatMove(move: Move): string {
  switch (move.kind) {
    case "elect":
      return `elect ${move.server} with ${move.voters.join(" ")}`
    case "write":
      return `write to ${move.server}`
    case "replicate":
      return `${move.server} copies to ${move.other}${formatHold(move.hold)}`
    case "restart":
      return `restart ${move.server}`
    case "timeout":
      return `${move.server} times out`
    case "requestVote":
      return `${move.server} asks ${move.other}${formatHold(move.hold)}`
    case "deliver":
      return "deliver"
    case "addServers":
      return `${move.server} adds servers`
    case "read":
      if (move.reachable.length === 0) return `read from ${move.server}`
      return `read from ${move.server} with ${move.reachable.join(" ")}`
  }
}

const formatHold = (hold: Hold | null): string => (hold === null ? "" : `, hold ${hold}`)

export const formatMoves = (moves: readonly Move[]): string => moves.map(formatMove).join("; ")

/** No level needs even ten moves, and a game of a thousand would freeze the page. */
export const maxMoves = 200

/**
 * Parses moves that are separated by semicolons or line breaks. Case, commas, hyphens and the word "and" do not matter.
 * @throws Error that quotes the first text that is not a move, or says that there are too many
 */
export function parseMoves(text: string): readonly Move[] {
  const lines = text.split(/[;\n]/).filter((line) => line.trim() !== "")
  if (lines.length > maxMoves) {
    throw new Error(`That makes ${lines.length} moves, but a game can have at most ${maxMoves}. Start the level again.`)
  }
  return lines.map(parseMove)
}

const isServer = (word: string): boolean => /^n[1-9]$/.test(word)

function parseMove(text: string): Move {
  const allWords = text.toLowerCase().match(/[a-z0-9]+/g) ?? []
  const words = allWords.filter((word) => word !== "and")

  const [server = "", ...others] = words.filter(isServer)
  const [other = ""] = others
  const last = words.at(-1)
  const hold = last === "request" || last === "reply" ? last : null

  // The words with `N` in place of each server, such as "N copies to N".
  const shape = words.map((word) => (isServer(word) ? "N" : word)).join(" ")
  if (/^(elect N|N wins) with( N){1,9}$/.test(shape)) return { kind: "elect", server, voters: others }
  if (/^N copies to N( hold (request|reply))?$/.test(shape)) return { kind: "replicate", server, other, hold }
  if (/^N asks N( hold (request|reply))?$/.test(shape)) return { kind: "requestVote", server, other, hold }
  if (/^read from N( with( N){1,9})?$/.test(shape)) return { kind: "read", server, reachable: others }
  if (shape === "write to N") return { kind: "write", server }
  if (shape === "restart N") return { kind: "restart", server }
  if (shape === "N times out") return { kind: "timeout", server }
  if (shape === "N adds servers") return { kind: "addServers", server }
  if (shape === "deliver") return { kind: "deliver" }

  throw new Error(`“${text.trim()}” is not a move. Expected one such as “elect n1 with n2” or “n1 copies to n2”.`)
}

/** The servers that a move names, in order. */
export function serversIn(move: Move): readonly ServerId[] {
  if (move.kind === "deliver") return []
  if (move.kind === "elect") return [move.server, ...move.voters]
  if (move.kind === "read") return [move.server, ...move.reachable]
  return "other" in move ? [move.server, move.other] : [move.server]
}

/** Returns the moves once for each permutation of the servers' names. */
export function renamingsOf(moves: string, servers: readonly ServerId[]): readonly (readonly Move[])[] {
  return permutationsOf(servers).map((newNames) => {
    const renamed = moves.replace(/\bn\d\b/g, (id) => newNames[servers.indexOf(id)] ?? id)
    return parseMoves(renamed)
  })
}

function permutationsOf(servers: readonly ServerId[]): readonly (readonly ServerId[])[] {
  if (servers.length < 2) return [servers]

  return servers.flatMap((first, i) => {
    const others = servers.toSpliced(i, 1)
    return permutationsOf(others).map((rest) => [first, ...rest])
  })
}
