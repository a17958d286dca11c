/**
 * Reads collections of format 1. They lack facts that a score now needs, so what was assumed in their place stays in
 * force for them, and their scores do not move. `out/assumptions.ts` lists those scores.
 */
import { hashOf } from "../../../lib/files.ts"
import { formatPerson, isFullName, isNamedByPlatform, type Person } from "../../people/person.ts"
import type { Roster, Student } from "../../people/roster.ts"
import { isFailedFetch, type Collection, type Entry, type Sighting } from "./facts.ts"

export const isFormat1 = ({ format }: Collection): boolean => format === 1

/** An entry with a remark, but with neither a submission nor a copy of the upload, is one that could not be read. */
export function fromFormat1(old: Collection): Collection {
  const entries = old.entries.map((each): Entry => {
    const [unreadable] = each.remarks
    if (each.submission !== null || each.upload !== undefined || unreadable === undefined) return each
    return { ...each, submission: hashOf(`${old.project} ${unreadable}`).slice(0, 16), unreadable, remarks: [] }
  })
  return { ...old, entries }
}

/** A name stands for the only student whose address, login or name it contains. */
export function assumedStudent(author: Person, roster: Roster): Student | undefined {
  const name = author.student
  if (isNamedByPlatform(author) || isFullName(name) || roster.named(name).length > 0) return undefined

  const [student, ...others] = roster.mentionedIn(name)
  return others.length === 0 ? student : undefined
}

/**
 * Work without a time is on time, unless the project had already been collected after its deadline. Until the project
 * closes, only a collection that had this student counts for that.
 * @param own  all that was found for the student in `collections`
 */
export function isAssumedOnTime(
  firstSeen: number,
  { closes = Infinity, due = closes }: { readonly due: number | undefined; readonly closes: number | undefined },
  own: readonly Sighting[],
  collections: readonly Collection[],
): boolean {
  const relevant = firstSeen > closes ? collections : own.map(({ collection }) => collection)
  const failed = own.filter(isFailedFetch).map(({ collection }) => collection)
  return !relevant.some((each) => due < each.time && each.time < firstSeen && !failed.includes(each))
}

const hasCopies = ({ entries }: Collection): boolean => entries.some(({ upload }) => upload !== undefined)

const authorsOf = ({ authors }: Entry): string => authors.map(formatPerson).join()

/** Whether a look has found the same uploads as one that kept no copies, although it has seen more in them. */
export function isRepeatedBy(old: Collection, look: Collection): boolean {
  const isOlderDownload = isFormat1(old) && !hasCopies(old) && old.fetched.length === 0 && hasCopies(look)
  if (!isOlderDownload || old.project !== look.project || old.source !== look.source) return false

  const readable = ({ entries }: Collection) => entries.filter(({ unreadable }) => unreadable === undefined)
  const keyOf = (entry: Entry): string => `${authorsOf(entry)} ${entry.submission ?? ""}`
  const found = new Set(look.entries.map(keyOf))
  const oldAuthors = new Set(old.entries.map(authorsOf))

  const hasNewAuthor = readable(look).some((entry) => !oldAuthors.has(authorsOf(entry)))
  return !hasNewAuthor && readable(old).every((entry) => found.has(keyOf(entry)))
}
