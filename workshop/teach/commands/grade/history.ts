/** `workshop grade --history`: prints each of a student's submissions, and why one of them counts. */
import { FactStore } from "../../grade/facts/fact-store.ts"
import { describeOutcome, describeSubmission } from "../../grade/out/history.ts"
import { describeStanding, formatProjectHeading, formatScore } from "../../grade/out/sentences.ts"
import { readGradebook } from "../../grade/publish.ts"
import type { Gradebook, Row } from "../../grade/score/gradebook.ts"
import { rosterPath } from "../../grade/settings/course-folder.ts"
import { formatPerson } from "../../people/person.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, dim, formatSome, icon, wrap } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"

export function printHistory(folder: string, name: string): void {
  const store = new FactStore(folder)
  const gradebook = readGradebook(folder, store)
  const row = findRow(gradebook, name, folder)
  print(bold(`${formatPerson(row.student)}: ${formatScore(row.total, gradebook.totalPoints)}`))

  for (const score of row.projects) {
    const { project, outcome, submissions, best } = score
    print(`\n${bold(`Project ${formatProjectHeading(project.stage)}: ${formatScore(outcome.score, project.points)}`)}`)

    const explanation = describeOutcome(score)
    if (explanation !== undefined) print(`  ${wrap(explanation, 2)}`)

    for (const submission of submissions) {
      const counts = outcome.kind === "scored" && submission.id === best?.id
      print(
        `  ${counts ? icon.pass : icon.todo} ${wrap(`${submission.id}: ${describeStanding(submission, score)}`, 4)}`,
      )
      for (const sentence of describeSubmission(submission, gradebook.settings)) print(`      ${wrap(sentence, 6)}`)

      const archive = store.archiveOf(project.stage.n, submission.id)
      if (archive !== undefined) print(`      ${dim(archive)}`)
    }
  }

  for (const { exam, outcome } of row.exams) {
    print(
      `\n${bold(`${exam.name}: ${outcome.kind === "missing" ? "no answers" : formatScore(outcome.score, exam.points)}`)}`,
    )
    if (outcome.kind === "set by hand") print(`  Set by hand: ${outcome.reason}`)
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
