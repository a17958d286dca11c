/**
 * Times in a course's time zone. Everywhere else, a time is a number of milliseconds since 1970. A day is a day of the
 * calendar, which has 23 or 25 hours when the clocks change.
 */
import { Temporal } from "temporal-polyfill"

const inZone = (time: number, timeZone: string): Temporal.ZonedDateTime =>
  Temporal.Instant.fromEpochMilliseconds(time).toZonedDateTimeISO(timeZone)

export function isTimeZone(name: string): boolean {
  try {
    inZone(0, name)
    return true
  } catch {
    return false
  }
}

export const machineTimeZone = (): string => Temporal.Now.timeZoneId()

const timePattern = /^\d{4}-\d\d-\d\d[ T]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?<offset>Z|[+-]\d\d:\d\d)?$/

/**
 * Parses `2026-10-31 23:59` as a time in `timeZone`. A time with an offset, such as `2026-12-03T18:00:00Z`, keeps it.
 * @returns `undefined` for any other text, and for a time that the clocks skip or show twice
 */
export function parseTime(text: string, timeZone: string): number | undefined {
  const match = timePattern.exec(text)
  if (!match) return undefined

  try {
    if (match.groups?.offset !== undefined) return Temporal.Instant.from(text).epochMilliseconds
    return Temporal.PlainDateTime.from(text).toZonedDateTime(timeZone, { disambiguation: "reject" }).epochMilliseconds
  } catch {
    return undefined
  }
}

/** Formats a time as `2026-10-31 23:59`. The seconds are shown if they are not zero, since they can make work late. */
export function formatTime(time: number, timeZone: string): string {
  const local = inZone(time, timeZone).toPlainDateTime()
  return local.toString({ smallestUnit: local.second === 0 ? "minute" : "second" }).replace("T", " ")
}

export function addDays(time: number, days: number, timeZone: string): number {
  return inZone(time, timeZone).add({ days }).epochMilliseconds
}

/** Moves `time` by as many days and hours as there are from `from` to `to`. */
export function moveAlong(time: number, from: number, to: number, timeZone: string): number {
  const distance = inZone(from, timeZone).until(inZone(to, timeZone), { largestUnit: "days" })
  return inZone(time, timeZone).add(distance).epochMilliseconds
}

/** Counts the days from `from` to `to`. A day that has begun counts in full. */
export function daysBegun(from: number, to: number, timeZone: string): number {
  if (to <= from) return 0
  return inZone(from, timeZone).until(inZone(to, timeZone), { smallestUnit: "days", roundingMode: "ceil" }).days
}
