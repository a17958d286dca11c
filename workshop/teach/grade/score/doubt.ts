/**
 * Finds the submissions that may or may not deserve their score. A guess either way could be wrong without anybody
 * noticing, so such a score is pending until the instructor gives the submission a time, or voids it.
 */
import { doubtfulPlaces, type Collection, type Doubt } from "../facts/facts.ts"
import type { Arrival, Deadline, Sighting } from "./lateness.ts"

export type ReasonToDecide = Doubt | "after the deadline" | "voided before"

interface Evidence {
  readonly id: string
  /** The first collection that had the submission. */
  readonly sighting: Sighting
  readonly arrival: Arrival
  readonly deadline: Deadline
}

/**
 * @param studentsSightings  all that was found for the student in `collections`
 * @param collections  the project's collections that are not void
 */
export function doubtAbout(
  evidence: Evidence,
  studentsSightings: readonly Sighting[],
  collections: readonly Collection[],
): ReasonToDecide | undefined {
  const { id, sighting, arrival, deadline } = evidence
  if (arrival.kind === "exact" && arrival.by === "instructor") return undefined

  const { doubt } = sighting.entry
  if (isFromDoubtfulPlace(id, studentsSightings)) return doubt
  if (arrival.kind === "exact") return undefined

  // A platform knows nothing of our extensions, and what we had before the student's own deadline cannot be late.
  const mayBeLate = sighting.collection.time > (deadline.due ?? deadline.closes ?? Infinity)
  if (mayBeLate && (doubt === "marked late" || doubt === "late in Moodle")) return doubt

  const isSuspect = arrival.kind === "unknown" && turnedUpLater(evidence, studentsSightings, collections)
  return isSuspect ? "after the deadline" : undefined
}

/** Work from a doubtful place is cleared as soon as it is also found in a proper one. */
function isFromDoubtfulPlace(id: string, studentsSightings: readonly Sighting[]): boolean {
  const own = studentsSightings.filter(({ entry }) => entry.submission === id)
  return own.every(({ entry }) => doubtfulPlaces.some((place) => place === entry.doubt))
}

/**
 * Whether a submission has turned up although the project had already been collected after its deadline. It may be late
 * work or a copy of the released solution, or the earlier download may have been made too soon.
 */
function turnedUpLater(
  { sighting, deadline }: Evidence,
  studentsSightings: readonly Sighting[],
  collections: readonly Collection[],
): boolean {
  const { closes = Infinity, due = closes } = deadline
  const firstSeen = sighting.collection.time

  // While the project is open, a collection without the student says nothing: it may be that of another section.
  const relevant = firstSeen > closes ? collections : studentsSightings.map(({ collection }) => collection)

  // Nor does one that could not fetch the student's repository.
  const failed = studentsSightings.filter(isFailedFetch).map(({ collection }) => collection)
  return relevant.some(
    (collection) => due < collection.time && collection.time < firstSeen && !failed.includes(collection),
  )
}

export function isFailedFetch({ entry, collection }: Sighting): boolean {
  return entry.repository !== null && !collection.fetched.includes(entry.repository)
}
