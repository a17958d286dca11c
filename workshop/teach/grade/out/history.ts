/** Describes each of a student's submissions, which is what an instructor needs to answer an appeal. */
import { formatProgress } from "../../../course/required.ts"
import { formatList, formatSome } from "../../../lib/text/style.ts"
import { formatPerson } from "../../people/person.ts"
import { requiredAndOptionalIn } from "../run/test-records.ts"
import type { ProjectScore, Submission } from "../score/project-score.ts"
import type { Settings } from "../settings/settings.ts"
import { formatTime } from "../settings/times.ts"
import { formatCap } from "./safety.ts"
import { describeTiming } from "./sentences.ts"

/** Returns the facts about a submission, as sentences. */
export function describeSubmission(submission: Submission, { timeZone, trusted }: Settings): readonly string[] {
  const { id, sighting, foundIn, standing } = submission
  const { collection, entry, students } = sighting
  const commit = entry.commit === null ? "" : `, commit ${entry.commit.slice(0, 12)}`

  const sentences = [
    `Collected at ${formatTime(collection.time, timeZone)} from ${collection.source}${commit} (collection ${collection.id}).`,
    describeTiming(submission, timeZone),
  ]
  const others = [...new Set(foundIn.map((each) => each.id))].filter((other) => other !== collection.id)
  if (others.length > 0) sentences.push(`It is also in ${formatSome(others)}.`)
  if (students.length > 1) sentences.push(`It is the work of ${formatList(students.map(formatPerson))}.`)
  if (trusted.includes(id)) sentences.push("It is trusted, and runs outside the sandbox.")

  if ("verdict" in standing) {
    const { verdict } = standing
    const cap = formatCap(verdict)
    const capNote = cap === undefined ? "" : `, ${cap}, so it gets at most ${verdict.cap?.percent ?? 0}%`
    sentences.push(`Result: ${formatProgress(requiredAndOptionalIn(verdict.tests))}${capNote}.`)
    if (verdict.isInconsistent) sentences.push("Two runs gave different verdicts, and the better one is used.")
  }

  return sentences.filter((sentence) => sentence !== "")
}

/** Explains a score that no submission explains. Otherwise, it returns `undefined`. */
export function describeOutcome({ outcome, submissions }: ProjectScore): string | undefined {
  if (outcome.kind === "set by hand") return `Set by hand: ${outcome.reason}`
  if (submissions.length > 0) return undefined

  return outcome.kind === "pending"
    ? "Nothing was found under this student's name, but there is work whose author is not known."
    : "Nothing was handed in."
}
