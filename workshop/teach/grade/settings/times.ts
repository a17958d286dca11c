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

const datePattern = /(?<year>\d{4})[-/](?<month>\d\d?)[-/](?<day>\d\d?)/
const clockPattern = /(?<hour>\d\d?)(?::(?<minute>\d\d)(?<seconds>:\d\d(?:\.\d+)?)?)?(?:\s?(?<half>[ap])\.?m\.?)?/
const offsetPattern = /(?<offset>Z|[+-]\d\d:?\d\d)/
const timePattern = new RegExp(
  `^${datePattern.source}(?:T|,?\\s+)${clockPattern.source}\\s?${offsetPattern.source}?$`,
  "i",
)

/**
 * Parses `2026-10-31 23:59`, `2026-10-31 9:00` or `2026-10-31 11:59 PM` as a time in `timeZone`. A time with an offset,
 * such as `2026-12-03T18:00:00Z`, keeps it.
 * @returns `undefined` for any other text, and for a time that the clocks skip or show twice
 */
export function parseTime(text: string, timeZone: string): number | undefined {
  const { year, month, day, hour, minute, seconds = "", half, offset } = timePattern.exec(text)?.groups ?? {}
  const hours = half === undefined ? Number(hour) : toHourOfDay(Number(hour), half)
  if (year === undefined || hours === undefined || (minute ?? half) === undefined) return undefined

  const pad = (digits: string | number = 0): string => String(digits).padStart(2, "0")
  const local = `${year}-${pad(month)}-${pad(day)}T${pad(hours)}:${pad(minute)}${seconds}`

  try {
    if (offset !== undefined) return Temporal.Instant.from(local + offset).epochMilliseconds
    return Temporal.PlainDateTime.from(local).toZonedDateTime(timeZone, { disambiguation: "reject" }).epochMilliseconds
  } catch {
    return undefined
  }
}

/** @param half  the `a` of AM, or the `p` of PM */
function toHourOfDay(hour: number, half: string): number | undefined {
  if (hour < 1 || hour > 12) return undefined
  return (hour % 12) + (half.toLowerCase() === "p" ? 12 : 0)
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
