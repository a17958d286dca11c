/**
 * Works out a student's deadline, including extensions, and which of their submissions decides whether a project was
 * late.
 */
import { UsageError } from "../../../lib/usage-error.ts"
import { count, formatSome } from "../../../lib/text/style.ts"
import type { Extension, Scheme } from "./points.ts"
import { findPeople, formatPerson } from "../../people/person.ts"
import { authorsOf, type ClassSubmissions, type Submission } from "../collect/read-submission.ts"
import type { TestRecord, StageRecord, SubmittedVersion } from "../run/test-records.ts"

const msPerMinute = 60_000
const minutesPerDay = 24 * 60
const msPerDay = minutesPerDay * msPerMinute

/**
 * The extensions of a student and of their partners.
 * @param all  the class, since a name may mean someone else in it
 */
export function extensionsOf(submission: Submission, all: readonly Submission[], scheme: Scheme): readonly Extension[] {
  const authors = authorsOf(submission, all)
  return scheme.extensions.filter(({ student }) => findPeople(all, student).some((person) => authors.includes(person)))
}

/**
 * Returns the scheme with a student's own deadlines. If several extensions apply to a project, the latest deadline
 * counts.
 */
export function withExtensions(scheme: Scheme, extensions: readonly Extension[]): Scheme {
  const deadlines = Object.entries(scheme.due).map(([n, usual = ""]) => {
    const applicable = extensions.filter(({ projects }) => projects?.includes(Number(n)) ?? true)
    const times = applicable.map(({ until, days = 0 }) => Date.parse(until ?? usual) + days * msPerDay)
    const latest = Math.max(...times)
    return [n, latest > Date.parse(usual) ? new Date(latest).toISOString() : usual] as const
  })
  return { ...scheme, due: Object.fromEntries(deadlines) }
}

/**
 * Returns a warning for each extension that may not do what was meant.
 * @throws UsageError if one could be for two students
 */
export function checkExtensions(
  { submissions, isPartOfClass = false }: ClassSubmissions,
  scheme: Scheme,
): readonly string[] {
  return scheme.extensions.flatMap(({ student }) => {
    const found = findPeople(submissions, student)
    const description = `grading.json: the extension for "${student}"`
    if (new Set(found.map(({ folder }) => folder)).size > 1) {
      throw new UsageError(
        `${description} could be for ${formatSome(found.map(formatPerson))}; use the id or the email`,
      )
    }

    if (!isPartOfClass) {
      return found.length === 0 ? [`${description} has no effect: nobody has this id, email or name`] : []
    }

    // An autograder sees one submission at a time, so it cannot tell whether a name is unique in the class.
    const isByName = found.some((person) => person.student.toLowerCase() === student.toLowerCase())
    return isByName ? [`${description} also applies to anyone else with this name; use the id or the email`] : []
  })
}

export function toVersion(submitted: number | null, digest: string, tests: readonly TestRecord[]): SubmittedVersion {
  return { submitted, digest, failed: tests.filter(({ passed }) => !passed).map(({ id }) => id) }
}

/**
 * Returns the version whose submission time decides the late penalty. Each submission contains all projects, including
 * those that were due in earlier weeks. So a project keeps the time of an earlier version, unless the student has since
 * made it pass a test that failed in that version.
 * @param tests  the results of `now`. A test that is no longer among them, perhaps because its id has changed, is not
 *   one that the student has made pass
 */
export function versionThatCounts(
  now: SubmittedVersion,
  earlier: readonly SubmittedVersion[],
  tests: readonly Pick<TestRecord, "id" | "passed">[],
): SubmittedVersion {
  let earliest = now

  for (const { submitted, digest, failed } of earlier) {
    if (submitted === null || submitted >= (earliest.submitted ?? Infinity)) continue

    const wasAsGood = !tests.some(({ id, passed }) => passed && failed.includes(id))
    if (digest === now.digest) earliest = { ...now, submitted }
    else if (wasAsGood) earliest = { submitted, digest, failed }
  }

  return earliest
}

/** A sentence about a project's deadline, or nothing if it has none. */
export function describeLateness({ due, version, late }: StageRecord): string {
  if (due === undefined) return ""

  const deadline = `the deadline${due.isExtended ? " with your extension" : ""} was ${formatTime(due.time)}`
  const submitted = version?.submitted ?? null
  if (submitted === null) return `The time of your submission is not known, so there is no late penalty; ${deadline}.\n`

  const minutesLate = Math.ceil((submitted - due.time) / msPerMinute)
  if (minutesLate <= 0) return `Submitted ${formatTime(submitted)}, on time: ${deadline}.\n`

  const cost = late === 0 ? "There is no penalty." : `That costs ${late}% of the points.`
  return `Submitted ${formatTime(submitted)}, ${formatDuration(minutesLate)} late: ${deadline}. ${cost}\n`
}

/** Such as `2026-12-03 18:00 UTC`. */
const formatTime = (time: number): string => `${new Date(time).toISOString().slice(0, 16).replace("T", " ")} UTC`

function formatDuration(minutes: number): string {
  const parts = { day: Math.floor(minutes / minutesPerDay), hour: Math.floor(minutes / 60) % 24, minute: minutes % 60 }
  return Object.entries(parts)
    .filter(([, n]) => n > 0)
    .map(([unit, n]) => count(n, unit))
    .join(" ")
}
