/** Lists the scores that rest on what a course folder of format 1 assumed: see `facts/format-1.ts`. */
import { count } from "../../../lib/text/style.ts"
import { formatPerson } from "../../people/person.ts"
import type { Gradebook } from "../score/gradebook.ts"
import type { GradedSubmission } from "../score/submissions.ts"
import type { OpenQuestion } from "./question.ts"

export function aboutAssumptions({ rows, authors }: Gradebook): readonly OpenQuestion[] {
  const assumed = authors.attributions.filter(({ reason }) => reason === "assumed")
  const nameOf = new Map(assumed.map(({ upload }) => [upload.entry, upload.name]))

  function assumptionsOf({ sighting, timing, verdict }: GradedSubmission): readonly string[] {
    const name = nameOf.get(sighting.entry)
    const all = [
      name !== undefined && `that ${JSON.stringify(name)} is theirs`,
      timing.basis === "assumption" && verdict.score > 0 && `when collection ${sighting.collection.id} was handed in`,
      verdict.isInconsistent && "that the better of two runs is right",
    ]
    return all.filter((assumption) => assumption !== false)
  }

  const scored = rows.flatMap(({ student, projects }) =>
    projects.flatMap(({ project, outcome, best }) =>
      best && outcome.kind === "scored" ? { whose: `${formatPerson(student)}, project ${project.stage.n}`, best } : [],
    ),
  )
  const unrecorded = scored.filter(({ best }) => best.verdict.isolation === undefined)

  const notices = [
    {
      text: 'An earlier release collected this course\'s work, and these scores rest on what it assumed. They stay as they are, unless you correct them under "aliases" or "times" in course.yaml. This is listed only once.',
      cases: scored.flatMap(({ whose, best }) => assumptionsOf(best).map((what) => `${whose}: ${what}`)),
    },
    {
      text: "An earlier release did not record whether a submission ran with bubblewrap. Its results are kept. To run a project again, delete its folder in results/.",
      cases: unrecorded.length > 0 ? [`${count(unrecorded.length, "score")} from such results`] : [],
    },
  ]
  return notices.filter(({ cases }) => cases.length > 0)
}
