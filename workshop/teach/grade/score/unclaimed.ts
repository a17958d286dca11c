/** The uploads that are nobody's yet, and what to ask the instructor about each. */
import { formatPerson } from "../../people/person.ts"
import { proposalFor, sharersOf } from "../../people/proposals.ts"
import type { Roster, Student } from "../../people/roster.ts"
import type { Attribution, Authors } from "./authors.ts"
import type { GradedProject } from "./submissions.ts"

export interface Unclaimed extends Attribution {
  /** What an answer under `aliases` begins with: the author's name, or the upload's if it holds for that alone. */
  readonly alias: string
  readonly proposal: Student | undefined
  /** The students whose score must wait for the answer, even if they have handed in other work. */
  readonly candidates: readonly Student[]
}

export function unclaimedIn(
  authors: Authors,
  roster: Roster,
  projects: readonly GradedProject[],
): readonly Unclaimed[] {
  const valid = new Set(projects.flatMap(({ collections }) => collections))
  const matters = ({ upload: { collection, entry } }: Attribution): boolean =>
    !collection || (valid.has(collection) && entry?.submission !== null)

  const unclaimed = authors.attributions.filter((each) => each.students === undefined && matters(each))
  return unclaimed.map((attribution) => {
    const { author, name, hasNamesake } = attribution.upload
    if (attribution.reason === "has left") return { ...attribution, alias: name, proposal: undefined, candidates: [] }

    const isShared = authors.isShared(author.student) && formatPerson(author) === author.student
    const proposal = hasNamesake ? undefined : proposalFor(author.student, roster)
    const candidates = proposal ? [proposal] : sharersOf(author.student, roster)
    return { ...attribution, alias: isShared ? name : formatPerson(author), proposal, candidates }
  })
}
