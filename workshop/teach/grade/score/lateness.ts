/**
 * Works out a student's deadline, and what is known about when their work arrived. Work is late only as far as that can
 * be proved. A commit's date proves nothing, since its author can choose it.
 */
import type { Collection, Entry } from "../facts/facts.ts"
import type { Extension, ProjectSettings, Settings } from "../settings/settings.ts"
import { addDays, daysBegun, moveAlong } from "../settings/times.ts"

export interface Deadline {
  /** Later work gets the late penalty. */
  readonly due: number | undefined
  /** Later work earns nothing. */
  readonly closes: number | undefined
  readonly isExtended: boolean
}

/**
 * Returns a project's deadline after some extensions. They do not add up: the one that gives the most time counts. The
 * closing date moves as far as the due date does.
 */
export function deadlineWith(
  { due, closes }: ProjectSettings,
  extensions: readonly Pick<Extension, "until" | "days">[],
  timeZone: string,
): Deadline {
  const usual = due ?? closes
  if (usual === undefined) return { due, closes, isExtended: false }

  const extended = Math.max(usual, ...extensions.map(({ until, days = 0 }) => until ?? addDays(usual, days, timeZone)))
  if (extended === usual) return { due, closes, isExtended: false }

  const move = (time: number | undefined) =>
    time === undefined ? undefined : moveAlong(time, usual, extended, timeZone)
  return { due: move(due), closes: move(closes), isExtended: true }
}

/** Whether an extension gives more time for a project. */
export function moves({ projects, until = Infinity }: Extension, project: number, settings: Settings): boolean {
  const usual = settings.projects[project]?.due ?? settings.projects[project]?.closes
  return (projects?.includes(project) ?? true) && usual !== undefined && until > usual
}

/** When a submission was handed in. */
export type Arrival =
  | { readonly kind: "exact"; readonly time: number; readonly by: "platform" | "instructor" }
  /** At `time`, the student's repository was fetched, and did not have this submission yet. */
  | { readonly kind: "after"; readonly time: number }
  | { readonly kind: "unknown" }

/** A collection in which a student had a certain submission. */
export interface Sighting {
  readonly collection: Collection
  readonly entry: Entry
}

/** All sightings of one student's submission, oldest first. */
type Sightings = readonly [Sighting, ...Sighting[]]

/**
 * Says what the facts prove about a submission's time.
 * @param collections  all collections, oldest first
 */
export function arrivalOf(sightings: Sightings, collections: readonly Collection[]): Arrival {
  // If we had the work before the platform's time, that is only the time at which it was handed in once more.
  const time = Math.min(...sightings.map(({ entry }) => entry.time ?? Infinity))
  const wasHereBefore = sightings.some(({ entry, collection }) => entry.time === null && collection.time < time)
  if (!wasHereBefore) return { kind: "exact", time, by: "platform" }

  // A download proves nothing by what it lacks, since it may have been made long before it was collected.
  const [{ collection: first, entry }] = sightings
  const lastWithout = collections.findLast(
    ({ project, time, fetched }) =>
      project === first.project && time < first.time && fetched.some((address) => address === entry.repository),
  )
  return lastWithout ? { kind: "after", time: lastWithout.time } : { kind: "unknown" }
}

/** The earliest moment at which the submission can have been handed in. */
function earliestTime(arrival: Arrival): number {
  switch (arrival.kind) {
    case "exact":
      return arrival.time
    case "after":
      return arrival.time + 1
    case "unknown":
      return -Infinity
  }
}

export function cameAfterClosing(arrival: Arrival, { closes = Infinity }: Deadline): boolean {
  return earliestTime(arrival) > closes
}

export interface Lateness {
  /** A day that has begun counts in full. */
  readonly days: number
  readonly penaltyPercent: number
}

export function latenessOf(arrival: Arrival, { due }: Deadline, { late, timeZone }: Settings): Lateness {
  const days = due === undefined ? 0 : daysBegun(due, earliestTime(arrival), timeZone)
  return { days, penaltyPercent: Math.min(late.maxPercent, days * late.percentPerDay) }
}
