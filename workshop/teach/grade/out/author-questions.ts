/** What the instructor is asked and told about whose work an upload is. */
import { formatList, formatSome } from "../../../lib/text/style.ts"
import { formatPerson } from "../../people/person.ts"
import type { Attribution } from "../score/authors.ts"
import type { Gradebook } from "../score/gradebook.ts"
import type { Unclaimed } from "../score/unclaimed.ts"
import { quoteStudent, type OpenQuestion } from "./question.ts"

/** JSON's quotes are also YAML's. */
const formatAlias = (alias: string, student: string): string => `${JSON.stringify(alias)}: ${student}`

const distinct = (all: readonly Unclaimed[]): readonly Unclaimed[] => [
  ...new Map(all.map((each) => [each.alias, each])).values(),
]

export function aboutUnclaimed({ unclaimed, rows }: Gradebook): readonly OpenQuestion[] {
  const all = distinct(unclaimed)

  const groups = all.filter(({ reason }) => reason === "may be a group")
  const proposals = all
    .filter((each) => !groups.includes(each))
    .flatMap(({ alias, proposal }) =>
      proposal ? `${formatAlias(alias, quoteStudent(proposal))} # ${formatPerson(proposal)}` : [],
    )
  const formatOpen = ({ alias, candidates }: Unclaimed): string => {
    const choices = candidates.map((student) => `${student.student} is ${quoteStudent(student)}`)
    return formatAlias(alias, "STUDENT") + (choices.length > 0 ? ` # ${formatSome(choices)}` : "")
  }
  const others = all.filter(({ proposal, reason }) => !proposal && reason === "no evidence")
  const left = all.filter(({ reason }) => reason === "has left")

  const waiting = rows.filter(({ projects }) =>
    projects.some(({ outcome, open }) => outcome.kind === "pending" && outcome.waitsFor === "decision" && !open[0]),
  )
  const names = waiting.map(({ student }) => formatPerson(student))
  const effect =
    names.length > 0 ? ` Until then, there is no score for ${formatSome(names)}, whose work it could be.` : ""

  const questions = [
    {
      text: 'These names only resemble a student\'s, so their work is not scored yet. Check that each line has the right student, and then copy them all to "aliases" in course.yaml.',
      cases: proposals,
    },
    {
      text: `The work of these authors is kept but not scored, because roster.csv does not say who they are. Add them there, or copy each line to "aliases" in course.yaml and fill in the student, or list the name under "ignored".${effect}`,
      cases: others.map(formatOpen),
    },
    {
      text: `These uploads have a student's number but another name, as in a group assignment, so they are not scored yet. Copy each line to "aliases" in course.yaml, and fill in all the members, or the one student whose name has changed.${effect}`,
      cases: groups.map(({ alias }) => formatAlias(alias, "[STUDENT, STUDENT]")),
    },
    {
      text: 'This work was given to somebody who can no longer be found in roster.csv. If they have left, copy its line to "ignored" in course.yaml. If only their id or address has changed, write the same name under "aliases", followed by a colon and the student.',
      cases: left.map(({ alias }) => `- ${JSON.stringify(alias)}`),
    },
  ]
  return questions.filter(({ cases }) => cases.length > 0)
}

export function noticesAboutAuthors({ authors }: Gradebook): readonly OpenQuestion[] {
  const { aliases, attributions } = authors

  const rivals = attributions.flatMap(({ upload, students = [], rival }) => {
    const owners = formatList(students.map(formatPerson))
    return rival ? `${formatAlias(upload.name, quoteStudent(rival))} # stays with ${owners}` : []
  })

  return [
    {
      text: 'By roster.csv, these uploads would now be another student\'s. They stay where they are, unless you copy their lines to "aliases" in course.yaml.',
      cases: [...new Set(rivals)],
    },
    {
      text: 'These teams have changed, and their earlier work stays with the members of that time. To confirm or correct that, name the projects under "aliases", as in: team-1: { 4: [ada, ben], 5-11: [ada, cleo] }',
      cases: [...aliases.formerTeams.values()].map(
        ({ alias, project, members }) => `${alias}, project ${project}: ${formatList(members.map(formatPerson))}`,
      ),
    },
    { text: "These aliases fit none of the work that has been collected so far.", cases: aliases.unused },
  ]
}

/** Why an upload is its students', or nobody's. */
export const reasons: Readonly<Record<Attribution["reason"], string>> = {
  "email address": "It has their email address.",
  "id or login": "It has their id or login.",
  name: "It has their whole name, which no other student has.",
  alias: 'A line under "aliases" says so.',
  "first given": "It was first given to them, by the roster or the aliases of that time.",
  assumed: "An earlier release went by its name.",
  ignored: 'It is listed under "ignored".',
  "no evidence": "It waits for your answer.",
  "may be a group": "Its name may be a group's, so it waits for your answer.",
  "has left": "Its student is no longer on the roster.",
}
