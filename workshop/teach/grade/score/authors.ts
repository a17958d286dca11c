/** Decides which student each author in the facts is, by the roster and by the settings `aliases` and `ignored`. */
import { formatSome } from "../../../lib/text/style.ts"
import { foldCase, formatPerson, hasMoodleId, isNamedByPlatform, type Person } from "../../people/person.ts"
import type { Roster, Student } from "../../people/roster.ts"
import type { Facts } from "../facts/facts.ts"
import type { SettingPath, Settings } from "../settings/settings.ts"
import { Aliases } from "./aliases.ts"

/** The texts by which the settings can name an author, from the most exact to the least. */
function namesOf(author: Person): readonly string[] {
  const names = [formatPerson(author), author.email, author.id, author.student]
  return names.filter((name) => name !== null).map(foldCase)
}

/** `Ben Marsh` may well be somebody who is missing from the roster, and not the student whose login is `ben`. */
const fullName = /^\p{Lu}\p{Ll}+,?( \p{Lu}[\p{L}.'-]*)+$/u

export class Authors {
  readonly aliases: Aliases

  readonly #roster: Roster
  readonly #settings: Settings
  readonly #ignored: ReadonlySet<string>
  /** The people in Moodle's earlier worksheets, by their ids there. Their addresses tell namesakes apart. */
  readonly #participants: ReadonlyMap<string | null, Person>
  /** The students that each author stands for. An author that nobody could identify is not in here. */
  readonly #students = new Map<Person, readonly Student[]>()
  /** The students that an author's name has stood for. The settings can name a student by it. */
  readonly #byAuthorsName = new Map<string, Set<Student>>()

  /** @throws UsageError if an alias names nobody on the roster */
  constructor(roster: Roster, settings: Settings, { collections, markings, memberships, worksheets }: Facts) {
    this.#roster = roster
    this.#settings = settings
    this.#ignored = new Set(settings.ignored.map(foldCase))

    const people = worksheets.flatMap(({ rows }) => rows.map(({ person }) => person))
    this.#participants = new Map(people.filter(hasMoodleId).map((person) => [person.id, person]))
    this.aliases = new Aliases(settings, roster, memberships, (name, path) => this.namedInSettings(name, path))

    for (const { entries, project } of collections) {
      const authors = entries.flatMap((entry) => entry.authors)
      this.#identifyAll(authors, project)
    }
    for (const { papers } of markings) this.#identifyAll(papers.map(({ author }) => author))
  }

  /** @param authors  all authors of one collection, or of one exam */
  #identifyAll(authors: readonly Person[], project?: number): void {
    const variantsOf = new Map<string, Set<string>>()
    for (const author of authors) {
      const variants = variantsOf.get(author.student) ?? new Set()
      variantsOf.set(author.student, variants.add(formatPerson(author)))
    }

    for (const author of authors) {
      const hasNamesake = (variantsOf.get(author.student)?.size ?? 0) > 1
      const students = this.#identify(author, hasNamesake, project)
      if (students) this.#students.set(author, students)

      for (const name of namesOf(author)) {
        this.#byAuthorsName.set(name, new Set([...(this.#byAuthorsName.get(name) ?? []), ...(students ?? [])]))
      }
    }

    this.#refuseMergedAccounts(authors.filter(hasMoodleId))
  }

  /** In one download, two of Moodle's participants are two people, so aliases that make them one have a mistake. */
  #refuseMergedAccounts(participants: readonly Person[]): void {
    const accountOf = new Map<Student, Person>()

    for (const author of participants) {
      // Somebody who hands in for a team stands for its other members too, who may upload something as well.
      const [student, ...teammates] = this.studentsOf(author) ?? []
      if (!student || teammates.length > 0) continue

      const other = accountOf.get(student) ?? author
      accountOf.set(student, author)
      if (other.id === author.id) continue

      const names = [...namesOf(author), ...namesOf(other)]
      const alias = Object.keys(this.#settings.aliases).findLast((key) => names.includes(foldCase(key))) ?? ""
      const problem = `${formatPerson(other)} and ${formatPerson(author)} cannot both be ${formatPerson(student)}`
      throw this.#settings.errorAt(["aliases", alias], problem)
    }
  }

  #identify(author: Person, hasNamesake: boolean, project: number | undefined): readonly Student[] | undefined {
    const names = namesOf(author)
    const alias = names.find((name) => this.aliases.has(name, project))
    const known =
      this.#roster.identify(author, hasNamesake) ??
      this.#roster.identify(this.#participants.get(author.id) ?? author, hasNamesake)

    // An alias for a mere name must not take the work of a namesake whom the roster knows by their id or address.
    const isOnlyForName = alias === foldCase(author.student) && alias !== foldCase(formatPerson(author))
    if (alias !== undefined && !(isOnlyForName && known)) return this.aliases.studentsOf(alias, project)

    // The roster comes before `ignored`, so that a student who returns to the course gets their scores back.
    if (!known && names.some((name) => this.#ignored.has(name))) return []

    // An exam paper is one student's, and has the name that the roster had.
    if (project === undefined) return known && [known]

    const [student, ...others] = known ? [known] : this.candidatesFor(author)
    if (!student || others.length > 0) return undefined

    const team = this.aliases.teamNamedAfter(student, names, project)
    return team === undefined ? [student] : this.aliases.studentsOf(team, project)
  }

  /** The students that the name of a folder, a file or a branch points to. */
  candidatesFor(author: Person): readonly Student[] {
    if (isNamedByPlatform(author)) return []

    const name = author.student
    const named = this.#roster.named(name)
    return named.length > 0 || fullName.test(name) ? named : this.#roster.mentionedIn(name)
  }

  /**
   * The students that an author in the facts stands for: usually one, several for a team, and none if they are ignored.
   * @returns `undefined` if the instructor has yet to say who it is
   */
  studentsOf(author: Person): readonly Student[] | undefined {
    return this.#students.get(author)
  }

  /** The students that an instructor may mean by an id, an email address, a name or an alias. */
  find(name: string): readonly Student[] {
    const onRoster = this.#roster.named(name)
    if (onRoster.length > 0) return onRoster
    return [...(this.#byAuthorsName.get(foldCase(name)) ?? this.#roster.withLogin(name))]
  }

  /**
   * Finds the student that a setting or a comment names. The list is empty for somebody who has handed in work but is
   * not on the roster, so that a student can leave without breaking the settings.
   * @param errorWith  makes the error to throw if the name fits nobody, or several students
   */
  named(name: string, errorWith: (problem: string) => Error): readonly Student[] {
    const students = this.find(name)
    if (students.length > 1) {
      throw errorWith(`"${name}" could be ${formatSome(students.map(formatPerson))}; use the id or the email address`)
    }

    const isKnown =
      students.length === 1 || this.#byAuthorsName.has(foldCase(name)) || this.#ignored.has(foldCase(name))
    if (!isKnown) throw errorWith(`nobody in roster.csv has the id, email address or name "${name}"`)
    return students
  }

  /** @throws UsageError with the line of the setting */
  namedInSettings(name: string, path: SettingPath): readonly Student[] {
    return this.named(name, (problem) => this.#settings.errorAt(path, problem))
  }
}
