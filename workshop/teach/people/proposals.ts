/** Finds the students whom a name resembles. That is no evidence, so it only decides what the instructor is asked. */
import { memoize } from "../../lib/memoize.ts"
import { hasWords, isFullName, wordsOf } from "./person.ts"
import { hasFullName, type Roster, type Student } from "./roster.ts"

const lettersOf = (words: readonly string[]): string => words.join("").normalize("NFD").replace(/\p{M}/gu, "")

/** A name without accents and spaces, with the last name at either end, as in Canvas's `quillada`. */
const spellingsOf = memoize((name: string): readonly string[] => {
  const words = wordsOf(name)
  return words.map((_, i) => lettersOf([...words.slice(i), ...words.slice(0, i)]))
})

/** Whether a platform, which drops punctuation and may put the last name first, could have made a name from another. */
export const isSpellingOf = (name: string, original: string): boolean =>
  spellingsOf(original).includes(lettersOf(wordsOf(name)))

/** Returns the students who might call themselves by this name, such as `wei`, `liwei` or `Wei Li, final`. */
function bearersOf(name: string, roster: Roster): readonly Student[] {
  const letters = lettersOf(wordsOf(name))
  const resembles = (each: Student): boolean => spellingsOf(each.student).includes(letters) || hasFullName(name, each)
  return [...new Set([...roster.named(name), ...roster.withWords(name), ...roster.students.filter(resembles)])]
}

/** Returns the students who might also hand in under a name. Any Wei might use `raft-wei`, but not `wei-0042`. */
export function sharersOf(name: string, roster: Roster): readonly Student[] {
  const partsOfNames = wordsOf(name).filter((word) => roster.withWords(word).length > 0)
  const all = [...new Set([...bearersOf(name, roster), ...roster.withWords(partsOfNames.join(" "))])]

  const singledOut = all.filter(({ id, email }) => [id, email].some((text) => text !== null && hasWords(name, text)))
  return singledOut.length > 0 ? singledOut : all
}

/**
 * Returns the student that a name points to, unless some of it points elsewhere. `raft-tom` is proposed for the student
 * whose login is `tom`, but `tom_okafor` is not, if somebody else is called Okafor.
 */
export function proposalFor(name: string, roster: Roster): Student | undefined {
  const [student, ...others] = new Set([...bearersOf(name, roster), ...roster.mentionedIn(name)])
  if (!student || others.length > 0 || sharersOf(name, roster).length > 1) return undefined

  // `Ben Marsh` is more likely missing from the roster than the student whose login is `ben`.
  if (isFullName(name) && !bearersOf(name, roster).includes(student)) return undefined

  const own = wordsOf([student.student, student.email, student.id].join(" "))
  const isAnothers = (word: string): boolean => !own.includes(word) && roster.withWords(word).length > 0
  return wordsOf(name).some(isAnothers) ? undefined : student
}
