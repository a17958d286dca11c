/**
 * Says which students an alias stands for in a project. A team keeps its name when its members change, so an edit must
 * not give last week's work to this week's members. The members that an alias first had in a project are therefore kept
 * as a fact, and only an alias that names the project overrides them.
 */
import { foldCase, personOf } from "../../people/person.ts"
import type { Roster, Student } from "../../people/roster.ts"
import type { Membership } from "../facts/facts.ts"
import type { SettingPath, Settings } from "../settings/settings.ts"

interface Meaning {
  /** `undefined` if the alias names no projects. */
  readonly projects: readonly number[] | undefined
  readonly students: readonly Student[]
}

/** A project in which an alias does not stand for the students that `course.yaml` has now. */
interface FormerTeam {
  readonly alias: string
  readonly project: number
  readonly students: readonly Student[]
}

export class Aliases {
  readonly #roster: Roster
  readonly #memberships: readonly Membership[]
  readonly #meanings = new Map<string, readonly Meaning[]>()

  /** What `studentsOf` has found, by alias and project. */
  readonly unrecorded = new Map<string, Membership>()
  readonly formerTeams = new Map<string, FormerTeam>()

  /** @param named  finds a student that a setting names */
  constructor(
    { aliases }: Settings,
    roster: Roster,
    memberships: readonly Membership[],
    named: (name: string, path: SettingPath) => readonly Student[],
  ) {
    this.#roster = roster
    this.#memberships = memberships

    for (const [alias, parts] of Object.entries(aliases)) {
      const meanings = parts.map(({ projects, names }) => ({
        projects,
        students: names.flatMap((name) => named(name, ["aliases", alias])),
      }))
      this.#meanings.set(foldCase(alias), meanings)
    }
  }

  /** @param project  `undefined` for an exam */
  has(alias: string, project: number | undefined): boolean {
    return this.#meaningOf(alias, project) !== undefined
  }

  studentsOf(alias: string, project: number | undefined): readonly Student[] {
    const { projects, students = [] } = this.#meaningOf(alias, project) ?? {}
    if (project === undefined) return students

    const key = `${alias} ${project}`
    const recorded = this.#memberships.findLast((each) => each.alias === alias && each.project === project)
    const former = recorded?.members.flatMap((member) => this.#roster.identify(member, false) ?? []) ?? []
    const isSame = former.length === students.length && former.every((student) => students.includes(student))
    if (isSame) return students

    // One student in place of another is no change in a team, but the correction of a mistake.
    const isTeam = recorded !== undefined && Math.max(recorded.members.length, students.length) > 1
    if (isTeam && projects === undefined) {
      this.formerTeams.set(key, { alias, project, students: former })
      return former
    }

    this.unrecorded.set(key, { alias, project, members: students.map(personOf) })
    return students
  }

  #meaningOf(alias: string, project: number | undefined): Meaning | undefined {
    return this.#meanings.get(alias)?.find(({ projects }) => projects?.some((n) => n === project) ?? true)
  }
}
