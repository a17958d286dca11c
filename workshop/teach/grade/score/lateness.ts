/** Works out a student's deadline, and what it costs to miss it. */
import type { Extension, ProjectSettings, Settings } from "../settings/settings.ts"
import { addDays, daysBegun, moveAlong } from "../settings/times.ts"
import { arrivalAt, isProvedAfter, type Arrival } from "./arrival.ts"
import { scoreFor } from "./points.ts"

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

export interface Lateness {
  /** A day that has begun counts in full. */
  readonly days: number
  readonly penaltyPercent: number
}

export function latenessOf(arrival: Arrival, { due }: Deadline, { late, timeZone }: Settings): Lateness {
  const days = due !== undefined && isProvedAfter(arrival, due) ? daysBegun(due, arrival.earliest, timeZone) : 0
  return { days, penaltyPercent: Math.min(late.maxPercent, days * late.percentPerDay) }
}

/** The score for a share of the points that was handed in to a platform at some time. */
export function scoreAt(
  { share, time }: { readonly share: number; readonly time: number },
  points: number,
  deadline: Deadline,
  settings: Settings,
): number {
  const arrival = arrivalAt(time, "platform")
  if (isProvedAfter(arrival, deadline.closes ?? Infinity)) return 0
  return scoreFor(share, points, latenessOf(arrival, deadline, settings).penaltyPercent)
}
