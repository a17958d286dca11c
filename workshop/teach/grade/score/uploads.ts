/** Lists what each author has handed in, under a name by which `course.yaml` can mean just that. */
import { hashOf } from "../../../lib/files.ts"
import { foldCase, formatPerson, type Person } from "../../people/person.ts"
import type { Collection, Entry, Facts } from "../facts/facts.ts"

/** One author's part in an entry of a collection, or an exam paper. */
export interface Upload {
  readonly author: Person
  /** Such as `Wei Li #3fa2c1d0`. It is the same wherever the same upload, or the same repository, is found again. */
  readonly name: string
  /** Whether the same source has another author of this name. */
  readonly hasNamesake: boolean
  /** Both are `undefined` for an exam paper. */
  readonly collection?: Collection
  readonly entry?: Entry
}

/** The texts by which the settings can name an upload's author, from the most exact to the least. */
export function namesOf({ author, name }: Upload): readonly string[] {
  const names = [name, formatPerson(author), author.email, author.id, author.student]
  return names.filter((each) => each !== null).map(foldCase)
}

/** @returns a list for each collection, oldest first, and then one for each marking of an exam */
export function uploadsIn({ collections, markings }: Facts): readonly (readonly Upload[])[] {
  const ofProjects = collections.map((collection) =>
    collection.entries.flatMap((entry) =>
      entry.authors.map((author) => ({ author, name: nameOf(author, entry), collection, entry })),
    ),
  )
  const ofExams = markings.map(({ papers }) => papers.map(({ author }) => ({ author, name: formatPerson(author) })))
  return [...ofProjects, ...ofExams].map(withNamesakesMarked)
}

function nameOf(author: Person, { repository, upload, submission }: Entry): string {
  return `${formatPerson(author)} #${hashOf(repository ?? upload ?? submission ?? "").slice(0, 8)}`
}

function withNamesakesMarked(uploads: readonly Omit<Upload, "hasNamesake">[]): readonly Upload[] {
  const variantsOf = new Map<string, Set<string>>()
  for (const { author } of uploads) {
    variantsOf.set(author.student, (variantsOf.get(author.student) ?? new Set<string>()).add(formatPerson(author)))
  }

  return uploads.map((upload) => ({ ...upload, hasNamesake: (variantsOf.get(upload.author.student)?.size ?? 0) > 1 }))
}
