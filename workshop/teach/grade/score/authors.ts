/**
 * Decides whose each upload is. A line of the instructor's comes first, then the student to whom the upload was first
 * given, and then the roster's evidence. Without any of these, it is nobody's until the instructor says.
 */
import { memoize } from "../../../lib/memoize.ts"
import { formatSome } from "../../../lib/text/style.ts"
import { isFromCanvas } from "../../people/canvas.ts"
import { foldCase, formatPerson, hasMoodleId, isNamedByPlatform, type Person } from "../../people/person.ts"
import { isSpellingOf, sharersOf } from "../../people/proposals.ts"
import type { Match, Roster, Student } from "../../people/roster.ts"
import type { Facts, Membership } from "../facts/facts.ts"
import { assumedStudent, isFormat1 } from "../facts/format-1.ts"
import type { SettingPath, Settings } from "../settings/settings.ts"
import { Aliases } from "./aliases.ts"
import { namesOf, uploadsIn, type Upload } from "./uploads.ts"

export interface Attribution {
  readonly upload: Upload
  /** Usually one, several for a team, none if the author is ignored, and `undefined` until the instructor says. */
  readonly students: readonly Student[] | undefined
  readonly reason:
    Match["by"] | "alias" | "first given" | "assumed" | "ignored" | "no evidence" | "may be a group" | "has left"
  /** The student that the roster points to now, if the upload was first given to another. */
  readonly rival?: Student | undefined
}

const ignored = { students: [], reason: "ignored" } as const

export class Authors {
  readonly aliases: Aliases
  readonly attributions: readonly Attribution[]
  /** The uploads that have been given to a student for the first time. */
  readonly unrecorded = new Map<string, Membership>()

  readonly #roster: Roster
  readonly #settings: Settings
  readonly #ignored: ReadonlySet<string>
  readonly #uploads: readonly Upload[]
  /** The people in Moodle's earlier worksheets, by their ids there. Their addresses tell namesakes apart. */
  readonly #participants: ReadonlyMap<string | null, Person>
  /** Whom each upload, or each alias, was first given to. */
  readonly #firstGiven: ReadonlyMap<string, readonly Person[]>
  readonly #byAuthor: ReadonlyMap<Person, Attribution>
  /** The students that an author's name has stood for. The settings can name a student by it. */
  readonly #byAuthorsName = new Map<string, Set<Student>>()

  /** @throws UsageError if an alias names nobody on the roster */
  constructor(roster: Roster, settings: Settings, facts: Facts) {
    this.#roster = roster
    this.#settings = settings
    this.#ignored = new Set(settings.ignored.map(foldCase))

    const people = facts.worksheets.flatMap(({ rows }) => rows.map(({ person }) => person))
    this.#participants = new Map(people.filter(hasMoodleId).map((person) => [person.id, person]))
    this.#firstGiven = new Map(facts.memberships.toReversed().map(({ alias, members }) => [alias, members]))
    this.aliases = new Aliases(settings, roster, facts.memberships, (name, path) => this.namedInSettings(name, path))

    const bySource = uploadsIn(facts)
    this.#uploads = bySource.flat()
    this.attributions = bySource.flatMap((uploads) => {
      const attributions = uploads.map((upload) => ({ upload, ...this.#attribute(upload) }))
      this.#refuseMergedAccounts(attributions.filter(({ upload }) => hasMoodleId(upload.author)))
      return attributions
    })
    this.#byAuthor = new Map(this.attributions.map((each) => [each.upload.author, each]))

    for (const { upload, students = [] } of this.attributions) {
      for (const name of namesOf(upload)) {
        this.#byAuthorsName.set(name, new Set([...(this.#byAuthorsName.get(name) ?? []), ...students]))
      }
    }
  }

  #attribute(upload: Upload): Omit<Attribution, "upload"> {
    const { author, hasNamesake, collection } = upload
    const names = namesOf(upload)
    const mayBeGroup = this.#mayBeGroup(upload)
    const match = mayBeGroup
      ? undefined
      : (this.#roster.match(author, hasNamesake) ??
        this.#roster.match(this.#participants.get(author.id) ?? author, hasNamesake))

    const isIgnored = names.some((name) => this.#ignored.has(name))

    const byAlias = this.#studentsByAlias(upload, match)
    if (byAlias) return byAlias.students || !isIgnored ? byAlias : ignored

    // An owner of whom we knew only the name can be told from a namesake by nothing.
    const owners = this.#firstGiven.get(foldCase(upload.name))?.filter(isNamedByPlatform) ?? []
    const present = owners.flatMap((owner) => this.#roster.findAgain(owner) ?? [])
    const hasLeft = owners.length > 0 && present.length === 0

    // The roster comes before `ignored`, so that a student who returns to the course gets their scores back.
    if (isIgnored && (hasLeft || (!match && present.length === 0))) return ignored
    if (hasLeft) return { students: undefined, reason: "has left" }

    const assumed = !match && collection && isFormat1(collection) ? assumedStudent(author, this.#roster) : undefined
    const found = match?.student ?? assumed
    const [student = found, ...partners] = present
    if (!student) return { students: undefined, reason: mayBeGroup ? "may be a group" : "no evidence" }
    this.#record(upload, [student])

    // An exam paper is one student's.
    const team = collection && this.aliases.teamNamedAfter(student, names, collection.project)
    if (team !== undefined && !this.isShared(team)) return this.#studentsOfAlias(team, upload)

    const students = [student, ...partners]
    if (student !== found) return { students, reason: "first given", rival: match?.student }
    return { students, reason: match?.by ?? "assumed" }
  }

  /**
   * Whether an upload has a student's number, but not their name. Canvas gives a group's work the group's name and the
   * id of one member, and Moodle gives it the group's number, which a participant can have too.
   */
  #mayBeGroup({ author, collection }: Upload): boolean {
    if (!collection || isFormat1(collection) || author.id === null || author.email !== null) return false

    const inCanvas = isFromCanvas(this.#roster) ? this.#roster.named(author.id) : []
    const owner = this.#participants.get(author.id) ?? inCanvas.find(({ id }) => id === author.id)
    const isAnonymous = author.id.startsWith(`${author.student} `)
    return owner !== undefined && !isAnonymous && !isSpellingOf(author.student, owner.student)
  }

  #studentsByAlias(upload: Upload, match: Match | undefined): Omit<Attribution, "upload"> | undefined {
    const { author, collection } = upload
    const project = collection?.project
    const alias = namesOf(upload).find((name) => this.aliases.meaningOf(name, project))
    if (alias === undefined) return undefined

    // An alias for a mere name must not take the work of a namesake whom the roster knows by their id or address.
    const isMereName = alias === foldCase(author.student)
    if (isMereName && match && isNamedByPlatform(author)) return undefined

    const { projects, students = [] } = this.aliases.meaningOf(alias, project) ?? {}
    const isDecisive = !isMereName || !this.isShared(alias) || this.#sharersOf(alias).every((s) => students.includes(s))
    if (isDecisive || !collection) return this.#studentsOfAlias(alias, upload)

    // Next week, the other student may use this name. So the answer is for one upload, which must be clear.
    this.aliases.markAsUsed(alias)
    const isMeant = (other: Upload): boolean =>
      foldCase(other.author.student) === alias && (projects?.some((n) => n === other.collection?.project) ?? true)
    const isOnlyOne = this.#uploads.every((other) => !isMeant(other) || other.name === upload.name)

    const isGiven = this.#firstGiven.get(foldCase(upload.name))?.some(isNamedByPlatform) === true
    if (isGiven || !(isOnlyOne || isFormat1(collection))) return undefined

    this.#record(upload, students)
    return { students, reason: isOnlyOne ? "alias" : "assumed" }
  }

  #studentsOfAlias(alias: string, { name, collection }: Upload): Omit<Attribution, "upload"> {
    // A line about one upload is not about a team whose members could change.
    const isForUpload = alias === foldCase(name)
    if (isForUpload) this.aliases.markAsUsed(alias)

    const students = isForUpload
      ? this.aliases.meaningOf(alias, collection?.project)?.students
      : this.aliases.studentsOf(alias, collection?.project)
    return { students, reason: students ? "alias" : "has left" }
  }

  #record({ author, name, collection, entry }: Upload, members: readonly Student[]): void {
    const alias = foldCase(name)

    // A roster that was made from the uploads knows no more than they do, and is often replaced by a proper one.
    const isNews = members.some(
      (each) => isNamedByPlatform(each) && (each.id !== author.id || each.email !== author.email),
    )
    const isNew = !this.#firstGiven.has(alias) && !this.unrecorded.has(alias)
    if (collection && entry?.submission && isNews && isNew) {
      this.unrecorded.set(alias, { alias, project: collection.project, members })
    }
  }

  /** In one download, two of Moodle's participants are two people, so aliases that make them one have a mistake. */
  #refuseMergedAccounts(participants: readonly Attribution[]): void {
    const uploadOf = new Map<Student, Upload>()

    for (const { upload, students = [] } of participants) {
      // Somebody who hands in for a team stands for its other members too, who may upload something as well.
      const [student, ...teammates] = students
      if (!student || teammates.length > 0) continue

      const other = uploadOf.get(student) ?? upload
      uploadOf.set(student, upload)
      if (other.author.id === upload.author.id) continue

      const names = [...namesOf(upload), ...namesOf(other)]
      const alias = Object.keys(this.#settings.aliases).findLast((key) => names.includes(foldCase(key))) ?? ""
      const both = `${formatPerson(other.author)} and ${formatPerson(upload.author)}`
      throw this.#settings.errorAt(["aliases", alias], `${both} cannot both be ${formatPerson(student)}`)
    }
  }

  readonly #sharersOf = memoize((name: string) => sharersOf(name, this.#roster))

  /** Whether several students might hand in under this name, as two who are both called Wei might under `wei`. */
  isShared(name: string): boolean {
    const isEvidence = this.#roster.identify({ student: name, id: null, email: null }, false) !== undefined
    return !isEvidence && this.#sharersOf(name).length > 1
  }

  /** The students that an author in the facts stands for: see `Attribution`. */
  studentsOf(author: Person): readonly Student[] | undefined {
    return this.#byAuthor.get(author)?.students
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
