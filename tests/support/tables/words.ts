/**
 * Reads the words of a table's row. A word that a parser skipped would be a claim that nobody checks, so all parsers
 * take their words through `readWords`, which refuses a phrase if any is left over.
 */
import { failOnSlip } from "#suite"
import type { Index, ServerId, Term } from "../../../projects/03-planning/contract.ts"

/** One comma-separated item in a cell of a test's table. It has a name and values, such as `votedFor n3`. */
export interface Phrase {
  readonly name: string
  readonly values: readonly string[]
}

/** Splits a cell such as `leader, log 1 3` into phrases. */
export function phrasesOf(text: string): readonly Phrase[] {
  return text.split(",").map((phrase) => {
    const [name = "", ...values] = phrase.trim().split(/\s+/)
    return { name, values }
  })
}

export const formatPhrase = ({ name, values }: Phrase): string => [name, ...values].join(" ")

/** Writes a list for a row that a test generates. */
export const formatList = (values: readonly number[]): string => (values.length === 0 ? "none" : values.join(" "))

/** Passes the words after a phrase's name to `read`, which must use all of them. */
export function readWords<T>(phrase: Phrase, read: (words: Words) => T): T {
  const words = new Words(phrase)
  const result = read(words)
  if (words.next !== undefined) unreadable(formatPhrase(phrase), `a comma or a bar before "${words.next}"`)
  return result
}

/** The words of a phrase that have not been read yet. */
export class Words {
  readonly #phrase: Phrase
  #position = 0

  constructor(phrase: Phrase) {
    this.#phrase = phrase
  }

  /** The next word, which stays unread. */
  get next(): string | undefined {
    return this.#phrase.values[this.#position]
  }

  /** Reads the next word. */
  take<T>(parse: (word: string) => T): T {
    const word = this.next ?? unreadable(formatPhrase(this.#phrase), "another word after it")
    this.#position++
    return parse(word)
  }

  /** Reads the next word, if there is one. */
  takeOptional<T>(parse: (word: string) => T): T | undefined {
    return this.next === undefined ? undefined : this.take(parse)
  }

  /** Reads all remaining words. An empty list must say `none`, or a bare `apply` would mean that nothing is applied. */
  takeList<T>(parse: (word: string) => T): readonly T[] {
    return this.takeIf("none") ? [] : this.takeSome(parse)
  }

  /** Reads all remaining words, of which there must be at least one. */
  takeSome<T>(parse: (word: string) => T): readonly T[] {
    const list = [this.take(parse)]
    while (this.next !== undefined) list.push(this.take(parse))
    return list
  }

  /** Reads the next word only if it is this one, and returns whether it was. */
  takeIf(word: string): boolean {
    if (this.next !== word) return false
    this.#position++
    return true
  }

  /** Reads words that must come next, such as the `to` in `entry 4 to n2`. */
  expect(...expected: readonly string[]): void {
    for (const word of expected) this.take(oneOf([word]))
  }

  /** Reads `true` or `false`. If neither comes next, the answer is `true`, as in `voteGranted`. */
  takeBoolean(): boolean {
    return this.takeIf("true") || !this.takeIf("false")
  }
}

/** Passes phrases such as `from n3, term 6` to `read`, which must ask for each of them. */
export function readDetails<T>(phrases: readonly Phrase[], read: (detail: Detail) => T): T {
  requireDistinct(phrases.map(({ name }) => name))

  const known: string[] = []
  const result = read((name, readValue) => {
    known.push(name)
    const phrase = phrases.find((each) => each.name === name)
    return phrase && readWords(phrase, readValue)
  })

  const unknown = phrases.find(({ name }) => !known.includes(name))
  if (unknown) unreadable(formatPhrase(unknown), known.length === 0 ? "nothing more" : `one of ${known.join(", ")}`)
  return result
}

/** Reads the phrase with this name, or returns `undefined` if there is none. */
export type Detail = <T>(name: string, read: (words: Words) => T) => T | undefined

/** Refuses a name that is given twice, since only one of its values could count. */
export function requireDistinct(names: readonly string[]): void {
  const repeated = names.find((name, i) => names.indexOf(name) !== i)
  if (repeated !== undefined) failOnSlip(`${repeated} is given twice`)
}

/** Returns a table's entry for a word. What every object inherits, such as `toString`, does not count. */
export function lookUp<T>(table: Readonly<Record<string, T>>, word: string): T | undefined {
  return Object.hasOwn(table, word) ? table[word] : undefined
}

export function natural(word = ""): number {
  return /^\d+$/.test(word) ? Number(word) : unreadable(word, "a number")
}

export const isServerId = (word = ""): boolean => /^n\d+$/i.test(word)

export function serverId(word: string): ServerId {
  return isServerId(word) ? word : unreadable(word, "a server, such as n2")
}

export const serverIdOrNull = (word: string): ServerId | null => (word === "null" ? null : serverId(word))

/** Parses `7/3` as index 7 and term 3. */
export function indexAndTermOf(word: string): readonly [Index, Term] {
  const [, index, term] = /^(\d+)\/(\d+)$/.exec(word) ?? unreadable(word, "an index and a term, such as 7/3")
  return [Number(index), Number(term)]
}

/** Returns a parser that accepts only these words. */
export function oneOf<T extends string>(choices: readonly T[]): (word: string) => T {
  return (word) => choices.find((choice) => choice === word) ?? unreadable(word, choices.join(", "))
}

/** Refuses a part of a row. */
export function unreadable(text: string, expected: string): never {
  return failOnSlip(`"${text}" cannot be read: expected ${expected}`)
}
