/**
 * Takes times and extensions from Moodle's grading worksheets, since a download has none. A worksheet does not name its
 * time zone, so a submission's time counts only if what Moodle says about lateness agrees with the deadline.
 */
import { memoize } from "../../../lib/memoize.ts"
import { moodleTimeHeading, type ClassList } from "../../people/class-list.ts"
import { hasMoodleId, type Person } from "../../people/person.ts"
import type { Collection, Entry } from "../facts/facts.ts"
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
  readonly hasUnreadableExtension: boolean
}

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
  const rows = rosters.flatMap((roster) => rowsIn(roster, timeZone)).filter(saysWhen)
  const rowsOfProject = memoize((n: number) => {
    const own = collections.filter(({ project }) => project === n)
    return rowsByEntry(own, rows)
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

  const { time, status } = row
  if (time !== undefined && agrees(status, time - (row.extendedUntil ?? due))) return { ...entry, time }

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

export function rowsIn({ heading, rows }: ClassList, timeZone: string): readonly WorksheetRow[] {
  return rows.map(({ person, cells }) => {
    const modified = cells[heading.indexOf(moodleTimeHeading)] ?? ""
    const status = cells[heading.indexOf("Status")] ?? ""
    const until = /Extension granted until: ([^-]*)/.exec(status)?.[1]?.trim() ?? ""
    const extendedUntil = parseMoodleTime(until, timeZone)

    return {
      person,
      status,
      time: parseMoodleTime(modified, timeZone),
      hasSubmission: modified !== "" && modified !== "-",
      extendedUntil,
      hasUnreadableExtension: /extension/i.test(status) && extendedUntil === undefined,
    }
  })
}

const months = "January February March April May June July August September October November December".split(" ")

const moodleTime =
  /^\w+, (?<date>\d\d? [A-Za-z]+|[A-Za-z]+ \d\d?,) (?<year>\d{4}), +(?<hour>\d\d?):(?<minute>\d\d)\s?(?<half>[AP]M)?$/i

/** Parses `Sunday, 7 February 2027, 9:00 AM`, also with `February 7,` or a clock of 24 hours. */
function parseMoodleTime(text: string, timeZone: string): number | undefined {
  const { date, year = "", hour, minute = "", half } = moodleTime.exec(text)?.groups ?? {}
  if (date === undefined) return undefined

  const month = months.findIndex((name) => date.includes(name)) + 1
  const day = Number(date.replace(/\D/g, ""))
  const afternoonHours = half?.toUpperCase() === "PM" ? 12 : 0
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + afternoonHours

  const pad = (n: number): string => String(n).padStart(2, "0")
  return parseTime(`${year}-${pad(month)}-${pad(day)} ${pad(hours)}:${minute}`, timeZone)
}
