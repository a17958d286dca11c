/**
 * Gives each student a folder for their results, and finds it again in later runs. This needs a way to recognize the
 * same student in two lists, which is also used for class lists and exams.
 */
import { compareIds, foldCase, formatPerson, hasMoodleId, toFolderName, type Person } from "../people/person.ts"
import { allRecords, studentFolderNamesIn } from "./run/test-records.ts"

export interface WithFolderName {
  /** The name of the student's folders in `records/` and `students/`, below the output folder. */
  readonly folderName: string
}

/**
 * Gives each student the folder with their earlier results in `out`, or else one that nobody has used. A student also
 * keeps an id or an email address that only the earlier results have.
 */
export function assignFolderNames<T extends Person>(
  out: string,
  people: readonly T[],
): readonly (T & WithFolderName)[] {
  const earlier = matchRecords(people, allRecords(out))
  const taken = new Set(studentFolderNamesIn(out).map(foldCase))

  return people.map((person) => {
    const known = earlier.get(person)
    if (!known) return { ...person, folderName: takeName(person, taken) }
    return { ...person, id: person.id ?? known.id, email: person.email ?? known.email, folderName: known.folderName }
  })
}

/** Returns a name for a student's file or folder that is not in `taken`, and adds it there. */
export function takeName(person: Person, taken: Set<string>): string {
  const wanted = toFolderName(formatPerson(person))
  let name = wanted
  for (let n = 2; taken.has(foldCase(name)); n++) name = `${wanted} ${n}`

  taken.add(foldCase(name))
  return name
}

const haveSameName = (a: Person, b: Person): boolean => a.student.normalize() === b.student.normalize()

const matchesByNameOnly = (a: Person, b: Person): boolean => compareIds(a, b) === "unknown" && haveSameName(a, b)

/** The ways to recognize a student, from the most certain to the least. */
const matchers: readonly ((person: Person, record: Person) => boolean)[] = [
  (a, b) => a.student === b.student && a.id === b.id && a.email === b.email,
  (a, b) => compareIds(a, b) === "same",
  matchesByNameOnly,
  // Moodle numbers the students anew in each assignment, so its ids cannot tell two students apart.
  (a, b) => [a, b].some(hasMoodleId) && matchesByNameOnly({ ...a, id: null }, b),
]

/**
 * Matches people to records, trying each of the `ways` in turn. A match must be unique in both directions: the record
 * fits no other person, and no other record fits the person.
 */
export function matchRecords<T extends Person>(
  people: readonly Person[],
  records: readonly T[],
  ways = matchers,
): ReadonlyMap<Person, T> {
  const matched = new Map<Person, T>()

  for (const fits of ways) {
    const used = new Set(matched.values())
    const unmatched = people.filter((person) => !matched.has(person))
    const free = records.filter((record) => !used.has(record))

    for (const person of unmatched) {
      const [record, ...others] = free.filter((each) => fits(person, each))
      if (!record || others.length > 0) continue

      const claimants = unmatched.filter((each) => fits(each, record))
      if (claimants.length === 1) matched.set(person, record)
    }
  }

  return matched
}

/**
 * Finds each person's entry in a class list. If no id occurs in both `people` and `list`, the ids are taken to be of
 * different kinds, such as a university's and Moodle's, and are ignored. Names are compared without regard to case,
 * since Ann's branch may be called `ann`.
 */
export function matchLists<T extends Person>(people: readonly Person[], list: readonly T[]): ReadonlyMap<Person, T> {
  const haveSameKind = people.some(({ id }) => id !== null && list.some((entry) => entry.id === id))
  const comparable = people.map((person) => (haveSameKind ? person : { ...person, id: null }))
  const matched = matchRecords(comparable, list, [...matchers, matchesInAnyCase])

  const byPerson = new Map<Person, T>()
  for (const [i, person] of people.entries()) {
    const entry = matched.get(comparable[i] ?? person)
    if (entry) byPerson.set(person, entry)
  }
  return byPerson
}

function matchesInAnyCase(a: Person, b: Person): boolean {
  return compareIds(a, b) === "unknown" && foldCase(a.student) === foldCase(b.student)
}
