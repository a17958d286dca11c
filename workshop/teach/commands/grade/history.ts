/** `workshop grade --history`: prints each of a student's submissions, and why one of them counts. */
import { FactStore } from "../../grade/facts/fact-store.ts"
import { describeSubmission } from "../../grade/out/history.ts"
import { describeOutcome, describeStanding, formatOutcome, formatProjectHeading } from "../../grade/out/sentences.ts"
import { readGradebook } from "../../grade/publish.ts"
import type { Gradebook, Row } from "../../grade/score/gradebook.ts"
import { rosterPath } from "../../grade/settings/course-folder.ts"
import { formatPerson } from "../../people/person.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, formatSome, icon, wrap } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"

export function printHistory(folder: string, name: string): void {
  const store = new FactStore(folder)
  const gradebook = readGradebook(folder, store)
  const row = findRow(gradebook, name, folder)
  print(bold(`${formatPerson(row.student)}: ${formatOutcome(row.total.outcome, row.total.points)}`))

  for (const score of row.projects) {
    const { project, outcome, submissions, best } = score
    print(`\n${bold(`Project ${formatProjectHeading(project.stage)}: ${formatOutcome(outcome, project.points)}`)}`)

    const explanation = describeOutcome(score, gradebook.settings.timeZone)
    if (explanation !== undefined) print(`  ${wrap(explanation, 2)}`)

    for (const submission of submissions) {
      const counts = outcome.kind === "scored" && submission.id === best?.id
      print(
        `  ${counts ? icon.pass : icon.todo} ${wrap(`${submission.id}: ${describeStanding(submission, score)}`, 4)}`,
      )
      for (const sentence of describeSubmission(submission, project, gradebook)) print(`      ${wrap(sentence, 6)}`)

      const archive = store.archiveOf(project.stage.n, submission.id)
      if (archive !== undefined) print(`      As it was run: ${archive}`)
    }
  }

  for (const { exam, outcome } of row.exams) {
    print(`\n${bold(`${exam.name}: ${formatOutcome(outcome, exam.points)}`)}`)
    if (outcome && "reason" in outcome) print(`  Set by hand: ${outcome.reason}`)
  }
}

function findRow({ authors, rows }: Gradebook, name: string, folder: string): Row {
  const students = authors.find(name)
  const row = rows.find(({ student }) => student === students[0])
  if (row && students.length === 1) return row

  const problem =
    students.length === 0
      ? `nobody in ${rosterPath(folder)} has this id, email address or name`
      : `this could be ${formatSome(students.map(formatPerson))}; use the id or the email address`
  throw new UsageError(`--history ${name}: ${problem}`)
}
