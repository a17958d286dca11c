/** Describes each of a student's submissions, which is what an instructor needs to answer an appeal. */
import { formatList, formatSome } from "../../../lib/text/style.ts"
import { formatPerson } from "../../people/person.ts"
import type { Gradebook } from "../score/gradebook.ts"
import type { GradedProject, Submission } from "../score/submissions.ts"
import { formatTime } from "../settings/times.ts"
import { describeArithmetic } from "./arithmetic.ts"
import { describeTiming } from "./sentences.ts"
import { describeCounts } from "./test-counts.ts"

/** Returns all facts about a submission, as sentences. */
export function describeSubmission(
  submission: Submission,
  project: GradedProject,
  gradebook: Gradebook,
): readonly string[] {
  return [...describeOrigin(submission, gradebook), ...describeScoring(submission, project, gradebook)]
}

/** Says where a submission is from, when it came, and whose it is. */
export function describeOrigin(submission: Submission, { settings, pathOfUpload }: Gradebook): readonly string[] {
  const { timeZone, trusted } = settings
  const { id, sighting, foundIn, files, standing } = submission
  const { collection, entry, students } = sighting
  const commit = entry.commit === null ? "" : `, commit ${entry.commit.slice(0, 12)}`

  const sentences = [
    `Collected at ${formatTime(collection.time, timeZone)} from ${collection.source}${commit} (collection ${collection.id}).`,
    standing.kind === "graded" || standing.kind === "closed" ? describeTiming(submission, timeZone) : "",
  ]
  const others = [...new Set(foundIn.map((each) => each.id))].filter((other) => other !== collection.id)
  if (others.length > 0) sentences.push(`It is also in ${formatSome(others)}.`)
  if (students.length > 1) sentences.push(`It is the work of ${formatList(students.map(formatPerson))}.`)
  if (trusted.includes(id)) sentences.push("It is trusted, and runs outside the sandbox.")

  // A kit has files that a clone lacks, so these need not be the student's work.
  if (files.length > 0) {
    sentences.push(`Its files, without those that are as in this clone's projects/: ${files.join(", ")}.`)
  }

  const upload = pathOfUpload(entry)
  if (upload !== undefined) sentences.push(`As it came: ${upload}`)

  return sentences.filter((sentence) => sentence !== "")
}

/** Says how a submission's tests lead to its score. Empty if it has not run. */
export function describeScoring(
  submission: Submission,
  project: GradedProject,
  { settings }: Gradebook,
): readonly string[] {
  const { standing } = submission
  if (!("verdict" in standing)) return []

  const { verdict } = standing
  const sentences = [
    verdict.isOnOwnEarlierProjects === true && "It ran on the student's own earlier projects.",
    ...describeCounts(verdict, project, settings),
    ...describeArithmetic({ ...submission, verdict }, project, settings),
    verdict.isInconsistent && "Two runs gave different scores, and this is the better one.",
    verdict.isolation === "none" && "It ran without bubblewrap.",
  ]
  return sentences.filter((sentence) => sentence !== false)
}
