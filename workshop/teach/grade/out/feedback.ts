/** Formats a student's feedback as Markdown. Every number in it is on the scale of the project's points. */
import { formatProgress } from "../../../course/required.ts"
import { linesOf } from "../../../lib/text/lines.ts"
import { clip } from "../../../lib/text/style.ts"
import { withoutSecrets } from "../run/secrets.ts"
import { commonFailureOf, requiredAndOptionalIn } from "../run/test-records.ts"
import type { Gradebook, Row } from "../score/gradebook.ts"
import type { GradedProject, GradedSubmission, ProjectScore, Submission } from "../score/project-score.ts"
import type { Settings } from "../settings/settings.ts"
import { describeFirst, formatCauses, quoted, type TestedProject } from "./failures.ts"
import { formatCap, formatCapFeedback } from "./safety.ts"
import { describeOtherSubmission, describeTiming, formatProjectHeading, formatScore } from "./sentences.ts"

/** The room for the list of projects, so that it fits on a screen of 24 lines and 80 columns. */
const screen = { lines: 22, columns: 78 }

const maxAdviceLines = 4

export function formatFeedback(gradebook: Gradebook, row: Row): string {
  const projects = row.projects.map(
    (score) => `## ${formatHeading(score)}\n\n${formatProjectFeedback(gradebook.settings, row, score)}`,
  )
  return [formatOverview(gradebook, row), ...projects].join("\n")
}

function formatHeading({ project, outcome }: ProjectScore): string {
  return `Project ${formatProjectHeading(project.stage)}: ${formatScore(outcome.score, project.points)}`
}

/** Every title and message in the feedback comes through here, so that private tests and seeds reach no student. */
function visibleTests({ showPrivate }: Settings, { project, best }: ProjectScore): TestedProject {
  const { tests = [], hasSecrets = false } = best?.verdict ?? {}
  return { stage: project.stage.n, tests: hasSecrets && !showPrivate ? withoutSecrets(tests) : tests }
}

/**
 * Formats the start of the feedback: each project's score and its first thing to fix, on one screen, and then the
 * remarks about the submitted files.
 */
export function formatOverview({ settings, totalPoints }: Gradebook, row: Row): string {
  const adviceLines = Math.min(maxAdviceLines, Math.floor(screen.lines / row.projects.length) - 1)
  const projects = row.projects.flatMap((score) => formatOverviewItem(settings, score, adviceLines))
  const lines = [`# ${row.student.student}: ${formatScore(row.total, totalPoints)}`, "", ...projects]

  const remarks = [...new Set(row.projects.flatMap((score) => score.remarks))]
  if (remarks.length > 0) lines.push("", "About your files:", "", ...remarks.map((remark) => `- ${remark}`))
  return lines.join("\n") + "\n"
}

function formatOverviewItem(settings: Settings, score: ProjectScore, adviceLines: number): readonly string[] {
  const { outcome, best } = score
  const heading = `**${formatHeading(score)}**`
  if (outcome.kind === "pending") return [`- ${heading}. Your instructor has yet to settle this score.`]
  if (outcome.kind === "set by hand") return [`- ${heading}, set by hand.`]
  if (!best) return [`- ${heading}. Nothing that counts was handed in.`]

  const notes = [heading, best.lateness.penaltyPercent > 0 && "late", formatCap(best.verdict)].filter(Boolean)
  const lines = linesOf(describeFirst(visibleTests(settings, score)), screen.columns)
  const lastLine = clip(lines.slice(adviceLines - 1).join(" "), screen.columns)
  const shown = [...lines.slice(0, adviceLines - 1), lastLine].filter(Boolean)
  return [`- ${clip(`${notes.join(", ")}.`, screen.columns)}`, ...shown.map((line) => `  ${line}`)]
}

/** Formats the feedback on one of the projects in a student's row. */
export function formatProjectFeedback(settings: Settings, row: Row, score: ProjectScore): string {
  const { outcome, best, project } = score
  if (outcome.kind === "pending") {
    return "This score is waiting for a test run, or for a decision by your instructor. Nothing that you handed in is lost.\n"
  }

  const paragraphs: string[] = []
  if (outcome.kind === "set by hand") paragraphs.push(`Your instructor has set this score by hand: ${outcome.reason}\n`)
  if (!best && !score.submissions.some((submission) => isKnownToStudent(submission, project))) {
    paragraphs.push(`Nothing was handed in for project ${project.stage.n}.\n`)
  }
  if (best) paragraphs.push(formatSummary(settings, score, best))
  paragraphs.push(...formatOtherSubmissions(settings, score))
  if (!best) return paragraphs.join("\n")

  // An error that also occurs in an earlier project is not explained twice.
  const before = row.projects.slice(0, row.projects.indexOf(score)).filter((each) => each.outcome.kind !== "pending")
  const earlier = before.map((each) => visibleTests(settings, each))
  return [...paragraphs, ...formatTests(settings, score, best, earlier)].join("\n")
}

function formatSummary({ timeZone }: Settings, { project }: ProjectScore, best: GradedSubmission): string {
  const { commit } = best.sighting.entry
  const { dropped } = project.settings

  const sentences = [
    `Result: ${formatProgress(requiredAndOptionalIn(best.verdict.tests))}.`,
    dropped.length > 0 && `Not counted, for anybody: ${dropped.join(", ")}.`,
    commit !== null && `Commit ${commit.slice(0, 12)}.`,
    describeTiming(best, timeZone),
  ]
  return `${sentences.filter(Boolean).join(" ")}\n`
}

/** `--watch` can collect dozens of versions, and a student only wonders about the recent ones. */
const maxOtherSubmissions = 3

/** A void collection or a doubtful clone is the instructor's slip, and would only puzzle the student. */
function isKnownToStudent({ sighting }: Submission, { collections }: GradedProject): boolean {
  const isSlip = sighting.entry.doubt === "never pushed" || sighting.entry.doubt === "shared repository"
  return !isSlip && collections.includes(sighting.collection)
}

/** Lists the submissions that are newer than the one that counts, since a student expects the newest to count. */
function formatOtherSubmissions(
  { timeZone }: Settings,
  { project, submissions, best }: ProjectScore,
): readonly string[] {
  const later = submissions.slice(submissions.findIndex(({ id }) => id === best?.id) + 1)
  const newer = later.filter((submission) => isKnownToStudent(submission, project)).slice(-maxOtherSubmissions)
  if (newer.length === 0) return []

  const lines = newer.map((submission) => `- ${describeOtherSubmission(submission, project, timeZone)}\n`)
  const introduction = best
    ? "Your best submission counts. These later ones do not:"
    : "These submissions do not count:"
  return [`${introduction}\n`, lines.join("")]
}

function formatTests(
  settings: Settings,
  score: ProjectScore,
  best: GradedSubmission,
  earlier: readonly TestedProject[],
): readonly string[] {
  const own = visibleTests(settings, score)

  const commonFailure = commonFailureOf(own.tests)
  if (commonFailure !== undefined) {
    const same = earlier.find(({ tests }) => commonFailureOf(tests) === commonFailure)
    if (same) return [`No test could run, for the same reason as in project ${same.stage}.\n`]
    return [
      `No test could run:\n\n${quoted(commonFailure)}\n${formatBuiltOnReferenceNote(settings, own, commonFailure)}`,
    ]
  }

  const sections = [...formatCapFeedback(score.project, best), ...formatCauses(own, earlier)]
  const unwritten = own.tests.filter((test) => test.unwritten).length
  if (unwritten === own.tests.length) sections.push("Not started.\n")
  else if (unwritten > 0) sections.push(`Tests of code that is not written yet: ${unwritten}.\n`)
  return sections
}

/**
 * Returns a note for a project that fails to load only because it was built on the reference solutions; otherwise an
 * empty string. That happens if the project imports something that the student has added to an earlier project.
 */
function formatBuiltOnReferenceNote({ earlierProjects }: Settings, { stage }: TestedProject, failure: string): string {
  const isAboutReference = earlierProjects === "reference" && failure.includes("solutions/")
  if (!isAboutReference) return ""

  const why = "This project was built on the reference solutions, which lack any exports that you have added to yours."
  return `\n${why} To see the same, run \`npx workshop test ${stage} --on reference\`.\n`
}
