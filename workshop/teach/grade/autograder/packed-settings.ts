/** Formats the `course.yaml` for Gradescope's autograder, which gets only what it needs to grade one submission. */
import { stringify } from "yaml"
import type { Stage } from "../../../course/stages.ts"
import type { Authors } from "../score/authors.ts"
import { moves } from "../score/lateness.ts"
import type { Settings } from "../settings/settings.ts"

const formatInstant = (time: number | undefined): string | undefined =>
  time === undefined ? undefined : new Date(time).toISOString()

/** @throws UsageError if an extension is for somebody whom the autograder could not recognize */
export function formatPackedSettings(settings: Settings, authors: Authors, projects: readonly Stage[]): string {
  const { timeZone, suites, earlierProjects, late, bonusPercent, unsafeCapPercent, seeds, showPrivate, limits } =
    settings
  const general = {
    timeZone,
    suites,
    earlierProjects,
    late,
    bonusPercent,
    unsafeCapPercent,
    seeds,
    showPrivate,
    limits,
  }

  const packedProjects = projects.map(({ n }) => {
    const { points, due, closes, dropped } = settings.projects[n] ?? {}
    return [n, { points, due: formatInstant(due), closes: formatInstant(closes), dropped }] as const
  })

  return stringify({
    ...general,
    trustInAutograder: settings.trustInAutograder,
    projects: Object.fromEntries(packedProjects),
    extensions: packedExtensions(settings, authors, projects),
  })
}

/** The autograder has no roster, so each extension names its student by the email address that Gradescope also has. */
function packedExtensions(settings: Settings, authors: Authors, projects: readonly Stage[]): readonly object[] {
  return settings.extensions.flatMap((extension, i) => {
    const { student, days, until } = extension
    const relevant = projects.map(({ n }) => n).filter((n) => moves(extension, n, settings))
    if (relevant.length === 0) return []

    const path = ["extensions", i, "student"]
    const emails = student.includes("@") ? [student] : authors.namedInSettings(student, path).map(({ email }) => email)
    if (emails.includes(null)) {
      throw settings.errorAt(path, `Gradescope needs an email address for ${student} in roster.csv`)
    }

    return emails.map((email) => ({ student: email, projects: relevant, days, until: formatInstant(until) }))
  })
}
