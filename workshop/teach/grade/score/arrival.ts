/**
 * What is known about when a submission was handed in. This file has the list of what counts as evidence of that. A
 * commit's date is not on it, since its author can choose it.
 */
import type { Collection, Sighting } from "../facts/facts.ts"
import { isFormat1 } from "../facts/format-1.ts"

/** It covers a slow upload, and a collection that cron starts a few minutes after the deadline. */
export const graceMinutes = 10
const minuteMs = 60_000

/** The span of time in which a submission must have been handed in. */
export interface Arrival {
  /** The first two give a moment. A fetch that lacks the work gives the span's start, and a collection only its end. */
  readonly by: "platform" | "instructor" | "fetches" | "collection"
  readonly earliest: number
  readonly latest: number
  readonly graceMs: number
}

export function arrivalAt(time: number, by: "platform" | "instructor"): Arrival {
  return { by, earliest: time, latest: time, graceMs: graceMinutes * minuteMs }
}

/**
 * @param sightings  all of one student's submission, oldest first
 * @param collections  all collections, oldest first
 * @param decided  the time that the instructor has given it, if any
 */
export function arrivalOf(
  sightings: readonly [Sighting, ...Sighting[]],
  collections: readonly Collection[],
  decided: number | undefined,
): Arrival {
  const [{ collection: first, entry }] = sightings
  const graceMs = isFormat1(first) ? 0 : graceMinutes * minuteMs
  if (decided !== undefined) return { ...arrivalAt(decided, "instructor"), graceMs }

  // If we had the work before the platform's time, that is only the time at which it was handed in once more.
  const time = Math.min(...sightings.map(({ entry }) => entry.time ?? Infinity))
  const wasHereBefore = sightings.some(({ entry, collection }) => entry.time === null && collection.time < time)
  if (!wasHereBefore) return { ...arrivalAt(time, "platform"), graceMs }

  // A download proves nothing by what it lacks, since it may have been made long before it was collected.
  const lastWithout = collections.findLast(
    ({ project, time, fetched }) =>
      project === first.project && time < first.time && fetched.some((address) => address === entry.repository),
  )
  if (lastWithout) return { by: "fetches", earliest: lastWithout.time + 1, latest: first.time, graceMs }
  return { by: "collection", earliest: -Infinity, latest: first.time, graceMs }
}

export const isProvedBy = ({ latest, graceMs }: Arrival, deadline: number): boolean => latest <= deadline + graceMs

export function isProvedAfter(arrival: Arrival, deadline: number): boolean {
  return arrival.earliest > deadline && !isProvedBy(arrival, deadline)
}
