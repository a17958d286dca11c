/** How a student is identified, compared with others, and named in messages and file names. */
import * as z from "zod"

/** Who a student is. A name is only for display, since two students can have the same one. */
export const person = z.object({
  /** The student's name. The key is `student` because `exam.json` stores it under that key. */
  student: z.string(),
  /** The id that a platform or the roster has for the student. */
  id: z.string().nullable().default(null),
  email: z.string().nullable().default(null),
})

export type Person = Readonly<z.infer<typeof person>>

export const personOf = ({ student, id, email }: Person): Person => ({ student, id, email })

/** The author of a folder or a branch has only a name. */
export const isNamedByPlatform = ({ id, email }: Person): boolean => id !== null || email !== null

/** Formats a student as `Ada Lovelace (0017)`, which tells two students of one name apart. */
export function formatPerson({ student, id, email }: Person): string {
  const identifier = id ?? email ?? student
  return identifier === student ? student : `${student} (${identifier})`
}

/** Compares two students by id and email. The result is `unknown` unless both have an id or both have an email. */
function compareIds(a: Person, b: Person): "same" | "different" | "unknown" {
  const haveEmails = a.email !== null && b.email !== null
  if (haveEmails && foldCase(a.email) === foldCase(b.email)) return "same"
  if (a.id === null || b.id === null) return haveEmails ? "different" : "unknown"

  // On Gradescope, students may type their own ids, so two accounts can have the same one.
  const areSeparateAccounts = haveEmails && a.student !== b.student
  return a.id === b.id && !areSeparateAccounts ? "same" : "different"
}

export function isSamePerson(a: Person, b: Person): boolean {
  const byIds = compareIds(a, b)
  return byIds === "unknown" ? formatPerson(a) === formatPerson(b) : byIds === "same"
}

/**
 * The students that an instructor may mean by `text`: an id, an email address, a name, or what `formatPerson` returns.
 */
export function findPeople<T extends Person>(people: readonly T[], text: string): readonly T[] {
  const hasId = ({ id }: Person) => id === text || id === moodleId(text)
  const hasEmail = ({ email }: Person) => email !== null && foldCase(email) === foldCase(text)
  const hasName = (each: Person) =>
    [each.student, formatPerson(each)].some((name) => name.normalize() === text.normalize())

  const found = people.filter((each) => hasId(each) || hasEmail(each) || hasName(each))
  if (found.length > 0) return found

  return people.filter(({ student }) => foldCase(toFolderName(student)) === foldCase(text))
}

/** The identifier in Moodle's grading worksheet, for the number in a file's name. */
export const moodleId = (number: string): string => `Participant ${number}`

/**
 * Whether a student's id comes from Moodle. Moodle numbers the students anew in each assignment, so two different
 * numbers may still mean one student.
 */
export const hasMoodleId = ({ id }: Person): boolean => id?.startsWith(moodleId("")) === true

/**
 * Normalizes a text's case and Unicode form. Two texts with the same result are the same file name on macOS and
 * Windows.
 */
export const foldCase = (text: string): string => text.normalize().toUpperCase().toLowerCase()

export const isFullName = (text: string): boolean => /^\p{Lu}\p{Ll}+,?( \p{Lu}[\p{L}.'-]*)+$/u.test(text)

/** `Ada Quill`, `ada_quill` and `Ada.Quill` have the same words. */
export const wordsOf = (text: string): readonly string[] => foldCase(text).match(/[\p{L}\p{M}\p{N}]+/gu) ?? []

/** Whether `words` occur in a name by themselves: `ben` does in `raft-ben`, but not in `reuben` or `ben.li`. */
export function hasWords(name: string, words: string): boolean {
  const spaced = (text: string): string => ` ${foldCase(text).replace(/[^\p{L}\p{M}\p{N}.]+/gu, " ")} `
  return spaced(name).includes(spaced(words))
}

/** The longest name for a student's folder. A character takes up to 4 bytes, and file systems allow 255 bytes. */
const maxNameCharacters = 60
const forbiddenInNames = /[/\\:*?"<>|\p{Cc}\p{Surrogate}]|^[. ]|[. ]$/gu
const emptyOrReservedOnWindows = /^(con|prn|aux|nul|com\d|lpt\d|)(\.|$)/i

/**
 * Replaces what Linux, macOS or Windows does not allow in a folder's name. Different texts can have the same result.
 */
function toFolderName(text: string): string {
  const short = Array.from(text.normalize()).slice(0, maxNameCharacters).join("")
  const allowed = short.replace(forbiddenInNames, "-")
  return emptyOrReservedOnWindows.test(allowed) ? `_${allowed}` : allowed
}

/** Returns a name for a student's file or folder that is not in `taken`, and adds it there. */
export function takeName(person: Person, taken: Set<string>): string {
  const wanted = toFolderName(formatPerson(person))
  let name = wanted
  for (let n = 2; taken.has(foldCase(name)); n++) name = `${wanted} ${n}`

  taken.add(foldCase(name))
  return name
}
