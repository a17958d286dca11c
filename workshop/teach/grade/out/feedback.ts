/** Formats a student's feedback as Markdown. Every number in it is on the scale of the project's points. */
import { formatProjects } from "../../../course/stages.ts"
import { linesOf } from "../../../lib/text/lines.ts"
import { withoutSecrets } from "../run/secrets.ts"
import { commonFailureOf, loadErrorIn } from "../run/test-records.ts"
import type { Gradebook, Row } from "../score/gradebook.ts"
import { isDone, type ProjectScore } from "../score/project-score.ts"
import { isNotStarted } from "../score/unbegun.ts"
import type { GradedProject, GradedSubmission, Submission, Verdict } from "../score/submissions.ts"
import type { Settings } from "../settings/settings.ts"
import { describeArithmetic } from "./arithmetic.ts"
import { describeFirst, escaped, formatCauses, quoted, type TestedProject } from "./failures.ts"
import { formatCap, formatCapFeedback } from "./safety.ts"
import {
  describeOtherSubmission,
  describeOutcome,
  describeTiming,
  formatOutcome,
  formatProjectHeading,
} from "./sentences.ts"
import { describeCounts } from "./test-counts.ts"

/** The room for the list of projects, so that it fits on a screen of 24 lines and 80 columns. */
const screen = { lines: 22, columns: 78 }

const maxAdviceLines = 4

export function formatFeedback(gradebook: Gradebook, row: Row): string {
  const projects = row.projects.map(
    (score) => `## ${formatHeading(score)}\n\n${formatProjectFeedback(gradebook.settings, row, score)}`,
  )

  const commented = row.projects.map(({ project }) => project.stage).filter((stage) => row.comments.has(stage))
  const pointer =
    commented.length > 0 ? [`Your instructor has commented on ${formatProjects(commented)}, below.\n`] : []

  return [formatOverview(gradebook, row), ...pointer, ...projects].join("\n")
}

/** Formats what fits into a platform's field for feedback: the overview of some projects, and the comments on them. */
export function formatShortFeedback({ settings }: Gradebook, row: Row, scores: readonly ProjectScore[]): string {
  const comments = scores.flatMap((score) => formatComment(row, score))
  return [formatOverviewOf(settings, scores), ...comments].join("\n")
}

/** As a quotation, the comment ends where it should, even if it has a heading or leaves a code block open. */
function formatComment({ comments }: Row, { project: { stage } }: ProjectScore): readonly string[] {
  const comment = comments.get(stage)
  if (comment === undefined) return []

  const lines = comment.split("\n").map((line) => (line === "" ? ">" : `> ${line}`))
  return [`**Your instructor's comment on project ${stage.n}:**\n`, `${lines.join("\n")}\n`]
}

function formatHeading({ project, outcome }: ProjectScore): string {
  return `Project ${formatProjectHeading(project.stage)}: ${formatOutcome(outcome, project.points)}`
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
export function formatOverview({ settings }: Gradebook, row: Row): string {
  const { outcome, points } = row.total

  // That one project is not due says nothing about the others.
  const total = outcome.kind === "not due" ? "" : `: ${formatOutcome(outcome, points)}`
  const title = `# ${escaped(row.student.student)}${total}`
  return `${title}\n\n${formatOverviewOf(settings, row.projects)}`
}

function formatOverviewOf(settings: Settings, scores: readonly ProjectScore[]): string {
  const linesPerProject = Math.floor(screen.lines / scores.length)
  const lines = scores.flatMap((score) => formatOverviewItem(settings, score, linesPerProject))

  const remarks = [...new Set(scores.flatMap((score) => score.remarks))]
  if (remarks.length > 0) lines.push("", "About your files:", "", ...remarks.map((remark) => `- ${escaped(remark)}`))
  return lines.join("\n") + "\n"
}

function formatOverviewItem(settings: Settings, score: ProjectScore, maxLines: number): readonly string[] {
  const { outcome, best } = score
  const heading = `**${formatHeading(score)}**`
  if (outcome.score === undefined) return [`- ${heading}.`]
  if (outcome.kind === "set by hand") return [`- ${heading}, set by hand.`]
  if (!best) return [`- ${heading}. Nothing that counts was handed in.`]
  if (isNotStarted(best.verdict)) return [`- ${heading}. Not started.`]

  const notes = [heading, best.lateness.penaltyPercent > 0 && "late", formatCap(best.verdict)].filter(Boolean)
  const headline = linesOf(`${notes.join(", ")}.`, screen.columns)

  const room = { lines: Math.max(1, Math.min(maxAdviceLines, maxLines - headline.length)), columns: screen.columns }
  const lines = [...headline, ...describeFirst(visibleTests(settings, score), room)]
  return lines.map((line, i) => (i === 0 ? `- ${line}` : `  ${line}`))
}

/** Formats the feedback on one of the projects in a student's row. */
export function formatProjectFeedback(settings: Settings, row: Row, score: ProjectScore): string {
  const { outcome, best } = score
  const explanation = describeOutcome(score, settings.timeZone)
  const paragraphs = [...formatComment(row, score), ...(explanation === undefined ? [] : [`${escaped(explanation)}\n`])]

  if (outcome.kind === "pending") {
    const advice = score.open.some(isAboutFiles)
      ? " You can help by handing in your files again, each in its place."
      : ""
    paragraphs.push(`Your instructor will settle this.${advice}\n`)
  }
  if (outcome.score === undefined) return paragraphs.join("\n")

  if (best && outcome.kind === "set by hand") paragraphs.push("It replaces the following score from the tests.\n")
  if (best) paragraphs.push(...formatSummary(settings, score, best))
  paragraphs.push(...formatOtherSubmissions(settings, score))
  if (!best) return paragraphs.join("\n")

  // An error that also occurs in an earlier project is not explained twice.
  const before = row.projects.slice(0, row.projects.indexOf(score)).filter((each) => each.outcome.score !== undefined)
  const earlier = before.map((each) => visibleTests(settings, each))
  return [...paragraphs, ...formatTests(settings, score, best, earlier)].join("\n")
}

const isAboutFiles = ({ sighting: { entry } }: Submission): boolean =>
  entry.unreadable !== undefined || entry.misplaced !== undefined

function formatSummary(settings: Settings, { project }: ProjectScore, best: GradedSubmission): readonly string[] {
  const { commit } = best.sighting.entry
  const sentences = [
    `Result: ${describeResult(best.verdict)}.`,
    best.verdict.isOnOwnEarlierProjects &&
      "It ran on your own earlier projects, because it did worse on the reference solutions to them.",
    commit !== null && `Commit ${commit.slice(0, 12)}.`,
    !isNotStarted(best.verdict) && describeTiming(best, settings.timeZone),
  ]

  const steps = describeArithmetic(best, project, settings).map((step) => `- ${step}`)
  const counts = describeCounts(best.verdict, project, settings)
  const paragraphs = [sentences.filter(Boolean).join(" "), counts.join(" "), steps.join("\n")]
  return paragraphs.filter(Boolean).map((paragraph) => `${paragraph}\n`)
}

function describeResult(verdict: Verdict): string {
  if (isNotStarted(verdict)) return "not started"
  if (loadErrorIn(verdict.tests) !== undefined) return "the code does not load"
  return isDone(verdict) ? "all required tests pass" : "some required tests do not pass"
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
  const isOfSameUpload = ({ sighting, standing }: Submission): boolean =>
    sighting.collection === best?.sighting.collection && standing.kind !== "void"
  const newer = later
    .filter((submission) => isKnownToStudent(submission, project) && !isOfSameUpload(submission))
    .slice(-maxOtherSubmissions)
  if (newer.length === 0) return []

  const lines = newer.map((submission) => `- ${escaped(describeOtherSubmission(submission, project, timeZone))}\n`)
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
    return [`No test could run:\n\n${quoted(commonFailure)}\n`]
  }

  const sections = [...formatCapFeedback(score.project, best.verdict, settings), ...formatCauses(own, earlier)]
  const unwritten = own.tests.filter((test) => test.unwritten && !test.isOptional && test.points > 0).length
  if (unwritten > 0 && !isNotStarted(best.verdict)) {
    sections.push(`Required tests of code that is not written yet: ${unwritten}.\n`)
  }
  return sections
}
