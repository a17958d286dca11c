/** Reads answers as people write them in a hurry. The game's `parseMoves` reads only the exact form of a move. */
import { parseMoves, type Move } from "../game/moves.ts"

export interface WrittenMoves {
  readonly moves: readonly Move[]
  /** The first text that is not a move, and the number of moves before it. */
  readonly unreadable: { readonly text: string; readonly at: number } | null
  /** Whether the moves are all that the answer says, and each has a form with only one meaning. */
  readonly isPlain: boolean
}

/** A move ends at a semicolon, at a line break, or where the next one begins. */
const moveBoundary = /[;\n]|(?=\b(?:elect|write|restart|deliver)\b|\bn\d (?:copies|asks|times)\b)/

/** The number of an item in a list, such as `1.` or `2)`. */
const numbering = /(?<=^|[\s;,])\d+[.):]\s*(?=[a-z])/g

/** Matches an arrow and the rest of the line, in which a student says what the move does. */
const consequence = /(->|=>|→|⇒).*/

/** Matches a student's comment in parentheses. A list of servers, such as "(n2, n3)", is not a comment. */
const comment = /\((?![n\d\s,]+\))[^)]*\)/g

/** Words that do not change a move's meaning. A single letter is the name of a write. */
const filler = /^(to|with|by|on|out|and|then|the|message|request|reply|[a-z])$/

/**
 * The forms of a move that have only one meaning, with N for a server. Others are read too, but "n1 copies n2" may go
 * either way, and "n2-n4" may include n3.
 */
const plainForms = [
  /^(elect N|N wins) with( N)+$/,
  /^write( [a-z])?( to)? N$/,
  /^(N copies to|copy N to|N asks|restart)( N)+$/,
  /^N restarts$/,
  /^N times? ?out$/,
  /^deliver( the \w+)?$/,
]

/** Longer ways to say a move, as the game's buttons have them, each with the words that take its place. */
const longForms: readonly (readonly [pattern: RegExp, short: string])[] = [
  [/\b(asks for|requests) (a |the )?votes? (of|from)\b/g, "asks"],
  [/(?<=\basks [^;\n]*n\d) (for (a |its |their )?votes?|to vote)\b/g, ""],
  [/\bwith (the )?votes? (of|from)\b/g, "with"],
  [/\b(wins (the|an) election|is elected)\b/g, "wins"],
  [/\b(copies|sends|replicates) (its|the) (log|entries)\b/g, "copies"],
  [/\b(times out,? and )?starts an election\b/g, "times out"],
  [/\bsend (n\d) a write\b/g, "write to $1"],
  [/\bsend a write\b/g, "write"],
  [/\bcrashes and restarts\b/g, "restarts"],
  [/\bthe held\b/g, "the"],
]

/** Keywords that suggest which move an unreadable text means, each with that move's form. X and Y stand for servers. */
const clues: readonly (readonly [pattern: RegExp, form: string])[] = [
  [/deliver|arrive/, "deliver"],
  [/time|candidate/, "X times out"],
  [/elect|win|leader/, "elect X with Y"],
  [/votes for/, "Y asks X"],
  [/ask|vote/, "X asks Y"],
  [/restart|crash|reboot/, "restart X"],
  [/write|client/, "write to X"],
  [/cop[yi]|replicat|append|send|log/, "X copies to Y"],
]

/** Guesses at the move that an unreadable text means. The guess is shown, and never graded. */
export function suggestMove(text: string): string | undefined {
  const [, form] = clues.find(([pattern]) => pattern.test(text)) ?? []
  const [first = "…", ...others] = text.match(/\bn\d\b/g) ?? []
  return form?.replace("X", first).replace("Y", others.join(" ") || "…")
}

const hedge = /\?|\b(or|maybe|perhaps|possibly)\b/i

/** Matches a remark that could itself be an answer: just a server, an entry's letter or a verdict. */
const answerInRemark = /[(>→⇒]\s*(and )?(n?\d|[a-z]|unsafe|slow|harmless)\s*(\)|$)/i

/** Removes a student's remarks from an answer: text in parentheses, and everything after an arrow. */
export const withoutRemarks = (answer: string): string =>
  answer.replace(/(?<=\S\s*)\([^)]*\)/g, "").replace(consequence, "")

/**
 * Whether an answer has a remark that the teacher should look at, since it may be part of the answer, as in "n1 (and
 * n2)". Any remark on a wrong answer counts. A remark on a right answer counts only if it hedges, or offers a second
 * answer.
 */
export function hasDoubtfulRemark(answer: string, isRight: boolean): boolean {
  if (withoutRemarks(answer) === answer) return false
  return !isRight || hedge.test(answer) || answerInRemark.test(answer)
}

export const describeDoubt = (answer: string, reading: string): string =>
  `“${answer.trim()}” was read as “${reading}”, but may mean something else.`

export function readMoves(answer: string): WrittenMoves {
  let text = answer.normalize("NFKC").toLowerCase()
  for (const [pattern, short] of longForms) text = text.replace(pattern, short)

  const moves: Move[] = []
  let unreadable: WrittenMoves["unreadable"] = null

  for (const part of partsOf(text.replace(comment, " "))) {
    const parsed = movesIn(part.replace(consequence, ""))
    if (parsed) moves.push(...parsed)
    else unreadable ??= { text: part.trim(), at: moves.length }
  }

  return { moves, unreadable, isPlain: partsOf(text).every(hasPlainForm) }
}

const partsOf = (text: string): readonly string[] => text.replace(numbering, ";").split(moveBoundary)

function hasPlainForm(part: string): boolean {
  const form = part
    .replace(/\bn\d\b/g, "N")
    .replace(/(\b(and|then)\b|\.\s*$|[\s,])+/g, " ")
    .trim()
  return form === "" || plainForms.some((pattern) => pattern.test(form))
}

/**
 * Parses one piece of an answer, which may stand for several moves.
 * @returns `null` if the text cannot be read
 */
function movesIn(text: string): readonly Move[] | null {
  const words = (text.match(/[\p{L}\p{N}]+/gu) ?? []).filter((word) => !filler.test(word))
  if (words.length === 0) {
    const hasText = /[a-z]/.test(text.replace(/\b(and|then)\b/g, ""))
    return hasText ? null : []
  }

  try {
    return parseMoves(toExactForm(words) ?? text)
  } catch {
    return null
  }
}

/** Rewrites a move's words as `parseMoves` expects them. Returns `undefined` if they are no known move. */
function toExactForm(words: readonly string[]): string | undefined {
  const isServer = (word: string): boolean => /^n\d$/.test(word)
  const [first = "", ...others] = words.filter(isServer)
  const verb = words.filter((word) => !isServer(word)).join(" ")

  // A student may name the candidate among its voters, or write two moves as one: "n1 copies to n2 and n3".
  if (/^(elect|wins)$/.test(verb)) return `elect ${first} with ${others.filter((id) => id !== first).join(" ")}`
  if (/^cop(y|ies)$/.test(verb) && others.length > 0) return others.map((id) => `${first} copies to ${id}`).join(";")
  if (/^asks?$/.test(verb) && others.length > 0) return others.map((id) => `${first} asks ${id}`).join(";")
  if (/^restarts?$/.test(verb)) return [first, ...others].map((id) => `restart ${id}`).join(";")
  if (/^writes?$/.test(verb) && others.length === 0) return `write to ${first}`
  if (/^times?(outs?)?$/.test(verb) && others.length === 0) return `${first} times out`
  return verb === "deliver" ? verb : undefined
}
