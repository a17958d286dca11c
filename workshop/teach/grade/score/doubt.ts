/**
 * Finds the submissions that may or may not deserve their score. A guess either way could be wrong without anybody
 * noticing, so such a score is pending until the instructor gives the submission a time, or voids it.
 */
import { doubtfulPlaces, type Collection, type Doubt, type Sighting } from "../facts/facts.ts"
import { isAssumedOnTime, isFormat1 } from "../facts/format-1.ts"
import { isProvedAfter, isProvedBy, type Arrival } from "./arrival.ts"
import type { Deadline } from "./lateness.ts"

export type ReasonToDecide = Doubt | "no time" | "voided before" | "runs disagree"

/** Why we know on which side of each deadline a submission came, or else what is missing. */
export type Timing =
  | { readonly basis: "arrival" | "Canvas" | "--on-time" | "assumption"; readonly doubt?: undefined }
  | { readonly basis?: undefined; readonly doubt: "marked late" | "late in Moodle" | "no time" }

interface Evidence {
  /** The collections that have the submission and are not void, oldest first. */
  readonly sightings: readonly [Sighting, ...Sighting[]]
  readonly arrival: Arrival
  readonly deadline: Deadline
}

/**
 * @param studentsSightings  all that was found for the student in `collections`
 * @param collections  the project's collections that are not void
 */
export function timingOf(
  { sightings, arrival, deadline }: Evidence,
  studentsSightings: readonly Sighting[],
  collections: readonly Collection[],
): Timing {
  const dates = [deadline.due, deadline.closes].filter((date) => date !== undefined)
  const [due = Infinity] = dates
  const [first] = sightings

  // A platform knows nothing of our extensions, so its mark means nothing for work that we had in time.
  const { doubt } = first.entry
  const isMarked = (doubt === "marked late" || doubt === "late in Moodle") && arrival.earliest < arrival.latest
  if (isMarked && !isProvedBy(arrival, due)) return { doubt }

  if (dates.every((date) => isProvedBy(arrival, date) || isProvedAfter(arrival, date))) return { basis: "arrival" }
  if (sightings.some(({ collection }) => collection.isDeclaredOnTime)) return { basis: "--on-time" }
  if (sightings.some((each) => isOnTimeInCanvas(each, due, studentsSightings, collections))) return { basis: "Canvas" }

  const isAssumed =
    isFormat1(first.collection) &&
    (arrival.by === "fetches" || isAssumedOnTime(first.collection.time, deadline, studentsSightings, collections))
  return isAssumed ? { basis: "assumption" } : { doubt: "no time" }
}

/**
 * Canvas's word is about the deadline of whichever assignment was downloaded. If the same students were collected
 * after our deadline, punctual work was there too, so what is new and not marked may be from the next assignment.
 */
function isOnTimeInCanvas(
  { collection, entry }: Sighting,
  due: number,
  studentsSightings: readonly Sighting[],
  collections: readonly Collection[],
): boolean {
  if (!entry.isNotMarkedLate) return false

  const earlier = collections.filter(({ time }) => due < time && time < collection.time)
  if (studentsSightings.some((each) => earlier.includes(each.collection))) return false

  const earlierIds = new Set(earlier.flatMap(idsIn))
  return !idsIn(collection).some((id) => earlierIds.has(id))
}

const idsIn = ({ entries }: Collection): readonly string[] =>
  entries.flatMap(({ authors }) => authors.flatMap(({ id }) => id ?? []))

/** Work from a doubtful place is cleared as soon as it is also found in a proper one. */
export function doubtAboutPlace(sightings: readonly Sighting[]): Doubt | undefined {
  const doubts = sightings.map(({ entry }) => doubtfulPlaces.find((place) => place === entry.doubt))
  return doubts.includes(undefined) ? undefined : doubts[0]
}
