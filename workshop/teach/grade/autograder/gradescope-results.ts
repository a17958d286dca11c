/** Formats a result as Gradescope's `results.json`: https://gradescope-autograders.readthedocs.io/en/latest/specs/ */
import type { SubmissionHistory } from "../collect/gradescope.ts"
import type { CountedBefore } from "../collect/source.ts"
import { formatFeedback, formatOverview, formatProjectFeedback } from "../out/feedback.ts"
import { formatOutcome, formatProjectHeading } from "../out/sentences.ts"
import { totalOf, type Gradebook, type Row } from "../score/gradebook.ts"
import { scoreAt } from "../score/lateness.ts"
import type { ProjectScore } from "../score/project-score.ts"
import type { Settings } from "../settings/settings.ts"
import { formatTime } from "../settings/times.ts"

/**
 * Returns the contents of the file, with a test for each project. As in a course folder, the best submission counts.
 * Gradescope hands back only the latest earlier results, so each result passes on our notes about the best so far. A
 * run that is killed loses them, and then the earlier totals are all that is left.
 */
export function toGradescope(gradebook: Gradebook, row: Row, before: SubmissionHistory): object {
  const { countedBefore = [], bestEarlierScore = 0 } = before
  const { settings } = gradebook

  // What was printed stays hidden, since an error can name the instructor's files.
  const display = { output_format: "md", visibility: "visible", stdout_visibility: "hidden" }
  if (row.total.outcome.kind === "pending") {
    return { output: formatFeedback(gradebook, row), ...display, extra_data: { notes: countedBefore } }
  }

  const tests = row.projects.map((score) => {
    const { project } = score
    const earlier = betterThan(score, countedBefore, settings)
    const counted: ProjectScore = earlier ? { ...score, outcome: { kind: "scored", score: earlier.score } } : score

    const aboutEarlier = earlier
      ? `Your submission of ${formatTime(earlier.note.time, settings.timeZone)} counts, because it is better than this one (${formatOutcome(score.outcome, project.points)}). The following is about this one.\n\n`
      : ""

    const test = {
      name: formatProjectHeading(project.stage),
      score: counted.outcome.score,
      max_score: project.points,
      output: aboutEarlier + formatProjectFeedback(settings, row, score),
      output_format: "md",
      extra_data: earlier?.note ?? noteFor(score),
    }
    return { counted, test }
  })

  const projects = tests.map(({ counted }) => counted)
  const total = totalOf(projects)
  const handedIn = projects.filter(({ outcome }) => outcome.score !== undefined)

  const score = handedIn.length > 0 ? totalOf(handedIn).outcome.score : undefined
  const isEarlierBetter = bestEarlierScore > (score ?? 0)
  const aboutEarlier = `An earlier submission counts, because it has earned ${bestEarlierScore} points. The following is about this one.\n\n`

  return {
    score: isEarlierBetter ? bestEarlierScore : score,
    output: (isEarlierBetter ? aboutEarlier : "") + formatOverview(gradebook, { ...row, projects, total }),
    ...display,
    tests: tests.map(({ test }) => test),
  }
}

/** Finds the best of the earlier submissions, if it is better than the present one. */
function betterThan(score: ProjectScore, countedBefore: readonly CountedBefore[], settings: Settings) {
  const { project, outcome, deadline } = score

  const notes = countedBefore.filter((note) => note.project === project.stage.n)
  const scored = notes.map((note) => ({ note, score: scoreAt(note, project.points, deadline, settings) }))
  const [best] = scored.toSorted((a, b) => b.score - a.score)
  return best && best.score > (outcome.score ?? 0) ? best : undefined
}

function noteFor({ project, best }: ProjectScore): CountedBefore | undefined {
  if (best?.arrival.by !== "platform") return undefined
  return { project: project.stage.n, submission: best.id, time: best.arrival.latest, share: best.verdict.share }
}
