/**
 * Says whose work a download from a group assignment in Moodle has. Its names have a group's name and number, where
 * other downloads have a student's, and only the worksheet says who is in the group.
 */
import { formatList } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import type { ClassList } from "../../people/class-list.ts"
import { foldCase, hasMoodleId } from "../../people/person.ts"
import type { Collection } from "../facts/facts.ts"
import type { FoundWork } from "./source.ts"

/** Moodle makes one group of all who have none. They can overwrite each other's work, and seldom are a team. */
const defaultGroup = "Default group"

/** In a file's name, Moodle drops most punctuation, and leaves `amp;` where a group's name has `&`. */
const lettersOf = (name: string): string => foldCase(name).replace(/(amp|lt|gt|quot);|[^\p{L}\p{N}]/gu, "")

/**
 * Replaces each group by its members, if the roster is the worksheet of a group assignment.
 * @param readOthers  returns the collections of the projects that are not being collected now
 * @throws UsageError if the worksheet is that of another project's assignment
 */
export function withGroupsResolved(
  work: readonly FoundWork[],
  { heading, rows }: ClassList,
  readOthers: () => readonly Collection[],
): readonly FoundWork[] {
  const participants = rows.filter(({ person }) => hasMoodleId(person))
  const groupOf = ({ cells }: (typeof rows)[number]): string => cells[heading.indexOf("Group")] ?? ""

  function rowsOfGroup({ authors: [author] }: FoundWork) {
    const name = author?.student.replace(/_assignsubmission_.*/, "") ?? ""
    const isFromMoodle = author !== undefined && (hasMoodleId(author) || name === defaultGroup)
    return isFromMoodle
      ? participants.filter((row) => groupOf(row) !== "" && lettersOf(groupOf(row)) === lettersOf(name))
      : []
  }

  if (work.every((found) => rowsOfGroup(found).length === 0)) return work

  const ids = new Set(participants.map(({ person }) => person.id))
  const earlier = readOthers().find(({ entries }) =>
    entries.flatMap(({ authors }) => authors).some(({ id }) => ids.has(id)),
  )
  if (earlier) {
    throw new UsageError(
      `this is the download of a group assignment, but roster.csv is the worksheet for project ${earlier.project}, so nothing was collected. Save this assignment's worksheet as roster.csv first. If it is that one, name all its projects in one command`,
    )
  }

  return work.map((found) => {
    const own = rowsOfGroup(found)
    const members = own.map(({ person }) => person)
    const [group, ...namesakes] = new Set(own.map(groupOf))

    // The instructor is asked about this name. With the members in it, the answer does not hold once they change.
    if (group === defaultGroup && members.length > 1) {
      const student = `${defaultGroup} of ${formatList(members.map((member) => member.student).toSorted())}`
      return { ...found, authors: [{ student, id: null, email: null }] }
    }
    if (group !== undefined && namesakes.length === 0) return { ...found, authors: members }

    // A group's number must not be taken for that of the participant who has the same one.
    return {
      ...found,
      authors: found.authors.map((author) => (hasMoodleId(author) ? { ...author, id: null } : author)),
    }
  })
}
