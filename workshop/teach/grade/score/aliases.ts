/**
 * Says which students an alias stands for in a project. A team keeps its name when its members change, so an edit must
 * not give last week's work to this week's members. The members that an alias first had in a project are therefore kept
 * as a fact, and only an alias that names the project overrides them.
 */
import { foldCase, type Person } from "../../people/person.ts"
import type { Roster, Student } from "../../people/roster.ts"
import type { Membership } from "../facts/facts.ts"
import { assumedStudent } from "../facts/format-1.ts"
import type { SettingPath, Settings } from "../settings/settings.ts"

interface Meaning {
  /** `undefined` if the alias names no projects. */
  readonly projects: readonly number[] | undefined
  readonly students: readonly Student[]
}

export class Aliases {
  readonly #roster: Roster
  /** The latest membership of each alias in each project. */
  readonly #memberships: ReadonlyMap<string, Membership>
  readonly #used = new Set<string>()
  readonly #meanings = new Map<string, readonly Meaning[]>()

  /** The memberships that `studentsOf` has used, and that the facts lack. */
  readonly unrecorded = new Map<string, Membership>()
  /** The recorded memberships that differ from `course.yaml`. */
  readonly formerTeams = new Map<string, Membership>()

  /** @param named  finds a student that a setting names */
  constructor(
    { aliases }: Settings,
    roster: Roster,
    memberships: readonly Membership[],
    named: (name: string, path: SettingPath) => readonly Student[],
  ) {
    this.#roster = roster
    this.#memberships = new Map(memberships.map((each) => [`${each.alias} ${each.project}`, each]))

    for (const [alias, parts] of Object.entries(aliases)) {
      const meanings = parts.map(({ projects, names }) => ({
        projects,
        students: names.flatMap((name) => named(name, ["aliases", alias])),
      }))
      this.#meanings.set(foldCase(alias), meanings)
    }
  }

  /**
   * What `course.yaml` says about an alias, whatever it said before.
   * @param project  `undefined` for an exam
   */
  meaningOf(alias: string, project: number | undefined): Meaning | undefined {
    return this.#meanings.get(alias)?.find(({ projects }) => projects?.some((n) => n === project) ?? true)
  }

  /**
   * Finds the alias by which a student hands in for a team, whatever the source calls them.
   * @param authorsNames  what it does call them
   */
  teamNamedAfter(student: Student, authorsNames: readonly string[], project: number): string | undefined {
    return [...this.#meanings.keys()].find((alias) => {
      const members = this.meaningOf(alias, project)?.students
      if (!members?.includes(student)) return false

      const named = new Set([...this.#roster.named(alias), ...this.#roster.withLogin(alias)])
      return named.size === 0 ? authorsNames.includes(alias) : named.size === 1 && named.has(student)
    })
  }

  markAsUsed(alias: string): void {
    this.#used.add(alias)
  }

  /** The aliases that fit none of the work. */
  get unused(): readonly string[] {
    return [...this.#meanings.keys()].filter((alias) => !this.#used.has(alias))
  }

  /** @returns `undefined` if the instructor has to say who was meant */
  studentsOf(alias: string, project: number | undefined): readonly Student[] | undefined {
    this.markAsUsed(alias)

    const { projects, students = [] } = this.meaningOf(alias, project) ?? {}
    if (project === undefined) return students

    const key = `${alias} ${project}`
    const members = this.#memberships.get(key)?.members ?? []
    const former = members.flatMap((member) => this.#find(member) ?? [])
    const isSame = former.length === students.length && former.every((student) => students.includes(student))
    if (isSame) return students

    // Somebody whom the roster no longer has may have left, or may be one of the new members under another name.
    const mayBeRenamed = former.length < members.length && students.some((each) => !former.includes(each))

    // One student in place of another is no change in a team, but the correction of a mistake.
    const isTeam = members.length > 0 && Math.max(members.length, students.length) > 1
    if (projects === undefined && (isTeam || mayBeRenamed)) {
      if (isTeam) this.formerTeams.set(key, { alias, project, members })
      return mayBeRenamed ? undefined : former
    }

    this.unrecorded.set(key, { alias, project, members: students })
    return students
  }

  /** A roster that was made from the names of folders is often replaced by a proper one. */
  #find(member: Person): Student | undefined {
    return this.#roster.findAgain(member) ?? assumedStudent(member, this.#roster)
  }
}
