/**
 * Takes times, extensions, overrides and grades from Moodle's grading worksheets, since a download has none. A
 * worksheet does not name its time zone, so a submission's time counts only if what Moodle says about lateness agrees
 * with the deadline.
 */
import { memoize } from "../../../lib/memoize.ts"
import { moodleTimeHeading, type ClassList } from "../../people/class-list.ts"
import { hasMoodleId, type Person } from "../../people/person.ts"
import type { Collection, Entry } from "../facts/facts.ts"
import { isFormat1 } from "../facts/format-1.ts"
import type { Settings } from "../settings/settings.ts"
import { parseTime } from "../settings/times.ts"

export interface WorksheetRow {
  readonly person: Person
  /** The time of the submission, if the worksheet is in the course's time zone. */
  readonly time: number | undefined
  /** As in `Submitted for grading - 1 day 9 hours late`. */
  readonly status: string
  /** Whether the row has a time of submission, even one that we cannot read. */
  readonly hasSubmission: boolean
  readonly extendedUntil: number | undefined
  /** The student's own deadline. Moodle shows it only if somebody has an override. */
  readonly due: number | undefined
  /** When Moodle stops taking the student's work, if that is later than for others. */
  readonly laterCutOff: number | undefined
  /** Whether there is an extension or an override whose date we cannot read. */
  readonly hasUnreadableExtension: boolean
  /** These three are the cells as they are. */
  readonly grade: string
  readonly maximum: string
  readonly gradeModified: string
  /** Whether the gradebook keeps the grade from being changed. */
  readonly isLocked: boolean
  /** Whether the assignment is graded with words, and not with points. */
  readonly hasScale: boolean
}

/**
 * A project that has only collections of format 1 keeps the scores that it had without overrides.
 * @param collections  those of one project
 */
export const usesOverrides = (collections: readonly Collection[]): boolean => !collections.every(isFormat1)

export const moodleAuthorsIn = ({ entries }: Collection): readonly Person[] =>
  entries.flatMap(({ authors }) => authors).filter(hasMoodleId)

/**
 * The latest worksheet of the assignment that a project was first collected from. Each has its own participants.
 * @param collections  those of one project
 */
export function worksheetFor(collections: readonly Collection[], rosters: readonly ClassList[]): ClassList | undefined {
  const authors = collections.map(moodleAuthorsIn).find((all) => all.length > 0) ?? []
  const ids = new Set(authors.map(({ id }) => id))
  return rosters.findLast(({ rows }) => rows.some(({ person }) => ids.has(person.id)))
}

/** @param rosters  every version of the roster that the course has had, oldest first */
export function withMoodleTimes(
  collections: readonly Collection[],
  rosters: readonly ClassList[],
  { projects, timeZone }: Settings,
): readonly Collection[] {
  const allRows = memoize((withOverrides: boolean) =>
    rosters.flatMap((roster) => rowsIn(roster, timeZone, withOverrides)).filter(saysWhen),
  )
  const rowsOfProject = memoize((n: number) => {
    const own = collections.filter(({ project }) => project === n)
    return rowsByEntry(own, allRows(usesOverrides(own)))
  })

  return collections.map((collection) => {
    const { closes, due = closes } = projects[collection.project] ?? {}
    const rowOf = rowsOfProject(collection.project)
    return { ...collection, entries: collection.entries.map((entry) => withTime(entry, rowOf.get(entry), due)) }
  })
}

function rowsByEntry(collections: readonly Collection[], rows: readonly WorksheetRow[]): Map<Entry, WorksheetRow> {
  const sightings = new Map<string | null, { entry: Entry; time: number }[]>()
  for (const { entries, time } of collections) {
    for (const entry of entries) {
      const id = entry.authors.find(hasMoodleId)?.id
      if (id) sightings.set(id, [...(sightings.get(id) ?? []), { entry, time }])
    }
  }

  // A row is about the first download after its time. Work that is new in a later one needs a later worksheet.
  const rowOf = new Map<Entry, WorksheetRow>()
  for (const row of rows) {
    const own = sightings.get(row.person.id) ?? []
    const download = own.find(({ time }) => time >= (row.time ?? Infinity))

    // Without such a download, the work has been replaced since, or we have misread the time.
    const { time } = download ?? own.at(-1) ?? {}
    for (const { entry } of own.filter((sighting) => sighting.time === time)) {
      if (download) rowOf.set(entry, row)
      else if (!rowOf.has(entry)) rowOf.set(entry, { ...row, time: undefined })
    }
  }

  return rowOf
}

function withTime(entry: Entry, row: WorksheetRow | undefined, due: number | undefined): Entry {
  if (!row || due === undefined) return entry

  // As in Moodle, an extension comes before an override.
  const { time, status, extendedUntil } = row
  const ownDue = extendedUntil ?? Math.max(due, row.due ?? due)
  if (time !== undefined && agrees(status, time - ownDue)) return { ...entry, time }

  const seemsLate = isLate(status) || (time ?? due) > due
  return seemsLate ? { ...entry, doubt: entry.doubt ?? "late in Moodle" } : entry
}

const isLate = (status: string): boolean => /\blate\b/.test(status)

const saysWhen = ({ time, status }: WorksheetRow): boolean => time !== undefined || isLate(status)

const minuteMs = 60_000
const unitsMs = { day: 24 * 60 * minuteMs, hour: 60 * minuteMs, min: minuteMs, sec: 1_000 }

/** Moodle gives only the two largest units of a duration, and no seconds in a time. */
function agrees(status: string, lateByMs: number): boolean {
  if (!isLate(status)) return lateByMs <= 0

  const amountOf = (unit: string): number => Number(new RegExp(`(\\d+) ${unit}`).exec(status)?.[1] ?? 0)
  const statedMs = Object.entries(unitsMs).reduce((sum, [unit, ms]) => sum + amountOf(unit) * ms, 0)
  const precisionMs = statedMs >= unitsMs.day ? unitsMs.hour : minuteMs
  return lateByMs > 0 && statedMs - minuteMs < lateByMs && lateByMs < statedMs + precisionMs
}

export function rowsIn(
  { heading, rows }: ClassList,
  timeZone: string,
  withOverrides: boolean,
): readonly WorksheetRow[] {
  // Moodle has changed the case of some headings between its versions.
  const columnOf = memoize((title: string) => heading.findIndex((each) => each.toLowerCase() === title.toLowerCase()))
  const cellsUnder = (title: string): readonly string[] => rows.map(({ cells }) => cells[columnOf(title)] ?? "")
  const timeIn = memoize((text: string) => parseMoodleTime(text, timeZone))

  const dueDates = withOverrides ? cellsUnder("Due date") : []
  const usualDueDate = mostFrequent(dueDates)
  const cutOffs = withOverrides ? cellsUnder("Cut-off date").map((text) => timeIn(text) ?? Infinity) : []
  const firstCutOff = Math.min(...cutOffs)

  return rows.map(({ person, cells }, i) => {
    const cell = (title: string): string => cells[columnOf(title)] ?? ""
    const modified = cell(moodleTimeHeading)
    const status = cell("Status")

    const until = /Extension granted until: ([^-]*)/.exec(status)?.[1]?.trim() ?? ""
    const extendedUntil = timeIn(until)
    const due = timeIn(dueDates[i] ?? "")
    const hasUnreadableOverride = due === undefined && dueDates[i] !== usualDueDate
    const cutOff = cutOffs[i] ?? Infinity

    return {
      person,
      status,
      time: timeIn(modified),
      hasSubmission: modified !== "" && modified !== "-",
      extendedUntil,
      due,
      laterCutOff: firstCutOff < cutOff && cutOff < Infinity ? cutOff : undefined,
      hasUnreadableExtension: extendedUntil === undefined && (/extension/i.test(status) || hasUnreadableOverride),
      grade: cell("Grade"),
      maximum: cell("Maximum grade"),
      gradeModified: cell("Last modified (grade)"),
      isLocked: cell("Grade can be changed") === "No",
      hasScale: columnOf("Scale") >= 0,
    }
  })
}

function mostFrequent(texts: readonly string[]): string | undefined {
  const countOf = memoize((text: string) => texts.filter((each) => each === text).length)
  return texts.toSorted((a, b) => countOf(b) - countOf(a))[0]
}

const months = "January February March April May June July August September October November December".split(" ")

const moodleTime = /^\w+, (?<date>\d\d? [A-Za-z]+|[A-Za-z]+ \d\d?,) (?<year>\d{4}), +(?<clock>.+)$/

/** Parses `Sunday, 7 February 2027, 9:00 AM`, also with `February 7,` or a clock of 24 hours. */
function parseMoodleTime(text: string, timeZone: string): number | undefined {
  const { date, year = "", clock = "" } = moodleTime.exec(text)?.groups ?? {}
  if (date === undefined) return undefined

  const month = months.findIndex((name) => date.includes(name)) + 1
  return parseTime(`${year}-${month}-${date.replace(/\D/g, "")} ${clock}`, timeZone)
}
