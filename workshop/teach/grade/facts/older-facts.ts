/**
 * Reads the facts of earlier releases. Release 6.0.0 looked less closely at an upload and kept no copy of it, and 6.1.0
 * did not record that a project fails to load.
 */
import { hashOf } from "../../../lib/files.ts"
import { formatPerson } from "../../people/person.ts"
import type { Collection, Entry, Result } from "./facts.ts"

/** An upload that could not be read was recorded as if nothing had come, but with one of these remarks. */
const remarkOnUnreadable = /it cannot be unpacked|^no project folder .* the submission contains/

export function withUnreadableMarked(old: Collection): Collection {
  const entries = old.entries.map((each): Entry => {
    const unreadable = each.remarks.find((remark) => remarkOnUnreadable.test(remark))
    if (each.submission !== null || unreadable === undefined) return each
    return { ...each, submission: hashOf(`${old.project} ${unreadable}`).slice(0, 16), unreadable, remarks: [] }
  })
  return { ...old, entries }
}

const hasCopies = ({ entries }: Collection): boolean => entries.some(({ upload }) => upload !== undefined)

const authorsOf = ({ authors }: Entry): string => authors.map(formatPerson).join()

/** Whether a look has found the same uploads as one of release 6.0.0, although it has seen more in them. */
export function isRepeatedBy(old: Collection, look: Collection): boolean {
  const isOlderDownload = !hasCopies(old) && old.fetched.length === 0 && hasCopies(look)
  if (!isOlderDownload || old.project !== look.project || old.source !== look.source) return false

  const readable = ({ entries }: Collection) => entries.filter(({ unreadable }) => unreadable === undefined)
  const keyOf = (entry: Entry): string => `${authorsOf(entry)} ${entry.submission ?? ""}`
  const found = new Set(look.entries.map(keyOf))
  const oldAuthors = new Set(old.entries.map(authorsOf))

  const hasNewAuthor = readable(look).some((entry) => !oldAuthors.has(authorsOf(entry)))
  return !hasNewAuthor && readable(old).every((entry) => found.has(keyOf(entry)))
}

/** How release 6.1.0 described an error that a project has while it loads. */
const errorWhileLoading = /^(your files do not load|while loading your files)/m

/** It blamed such a failure on each test's rules. No score depends on that. */
export function withLoadErrorsMarked(old: Result): Result {
  // An error from the bundler has no fixed wording, but is the whole message of every test.
  const isOneMessage = old.tests.length > 1 && new Set(old.tests.map(({ message }) => message)).size === 1

  const tests = old.tests.map((test) => {
    const { blame, message = "", unwritten } = test
    if (blame?.error === undefined || unwritten) return test
    return isOneMessage || errorWhileLoading.test(message) ? { ...test, blame: { ...blame, rules: [] } } : test
  })
  return { ...old, tests }
}
