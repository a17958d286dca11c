// Describes logs in English, for violations.

import type { Log } from "../../projects/03-planning/contract.ts"

/** Of a list with more than `max` terms, only the `first` and `last` ones are shown. */
const shownTerms = { max: 60, first: 5, last: 10 }

/** The entries' terms, in order. Long lists show only the first and last few. */
export function termsOf({ entries }: Pick<Log, "entries">): string {
  const terms = entries.map(({ term }) => String(term))
  if (terms.length > shownTerms.max) {
    const omitted = terms.length - shownTerms.first - shownTerms.last
    terms.splice(shownTerms.first, omitted, `… (${String(omitted)} more) …`)
  }
  return terms.join(" ")
}

/** A short description of a log. */
export function formatLog(log: Log): string {
  const behind = log.base.index === 0 ? "" : ` after base (${String(log.base.index)}, ${String(log.base.term)})`
  return log.entries.length === 0 ? `an empty log${behind}` : `a log with terms ${termsOf(log)}${behind}`
}
