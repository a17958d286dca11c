/**
 * Applies the instructor's exceptions to particular students and submissions. An exception that would have no effect is
 * an error, because whoever wrote it believes that it has one.
 */
import { memoize } from "../../../lib/memoize.ts"
import { isRepeatedBy } from "../facts/format-1.ts"
import { canvasTitleOf, isExcusedInCanvas } from "../../people/canvas.ts"
import type { Roster, Student } from "../../people/roster.ts"
import type { Collection, Entry, Facts } from "../facts/facts.ts"
import type { Extension, SettingPath, Settings, Target } from "../settings/settings.ts"
import { formatTime } from "../settings/times.ts"
import type { Authors } from "./authors.ts"
import { moves } from "./lateness.ts"
import type { Outcome } from "./outcome.ts"
import { scoreFor } from "./points.ts"

type HandScore = Settings["scores"][number]

/** A setting, with the students that it is about. */
type Resolved<Setting> = Setting & { readonly students: readonly Student[] }

export class Decisions {
  readonly #settings: Settings
  readonly #roster: Roster
  readonly #authors: Authors
  readonly #facts: Facts

  readonly #extensions: readonly Resolved<Extension>[]
  readonly #scores: readonly Resolved<HandScore>[]
  readonly #void: readonly Resolved<Settings["void"][number]>[]
  readonly #times: readonly Resolved<Settings["times"][number]>[]

  /** @throws UsageError with the line of a setting that does not fit the roster or the facts */
  constructor(settings: Settings, roster: Roster, authors: Authors, facts: Facts) {
    this.#roster = roster
    this.#settings = settings
    this.#authors = authors
    this.#facts = facts

    this.#extensions = settings.extensions.map((each, i) => this.#resolveExtension(each, ["extensions", i]))
    this.#scores = settings.scores.map((each, i) => this.#resolveScore(each, ["scores", i]))
    this.#void = settings.void.map((each, i) => this.#resolveTarget(each, ["void", i]))
    this.#times = settings.times.map((each, i) => this.#resolveTarget(each, ["times", i]))

    for (const [i, each] of this.#times.entries()) this.#refuseImpossibleTime(each, ["times", i, "time"])
    for (const [i, id] of settings.trusted.entries()) this.#requireSubmission(id, ["trusted", i])
    for (const [i, id] of settings.confirmed.entries()) this.#requireCollection(id, ["confirmed", i])
    this.#refuseRepeats("scores", this.#scores, ({ project, exam }) => [project, exam])
    this.#refuseRepeats("times", this.#times, ({ collection, submission }) => [collection, submission])
  }

  /** The extensions that any of these students has for a project. A pair gets the later of its two deadlines. */
  extensionsOf(authors: readonly Student[], project: number): readonly Extension[] {
    const forProject = this.#extensions.filter(({ projects }) => projects?.includes(project) ?? true)
    return forProject.filter(({ students }) => students.some((student) => authors.includes(student)))
  }

  /**
   * The outcome that the instructor has set, in `course.yaml` or by excusing the student in Canvas.
   * @param column  a project's number, or an exam's name
   */
  outcomeOf(student: Student, column: number | string, points: number): Outcome | undefined {
    const hand = this.#scores.find(
      ({ students, project, exam }) => students.includes(student) && (project ?? exam) === column,
    )
    if (hand) {
      const { score, reason } = hand
      if (score === "excused") return { kind: "excused", reason }
      return { kind: "set by hand", score: scoreFor(score, points), reason }
    }

    const isExcused = isExcusedInCanvas(this.#roster, student, canvasTitleOf(column))
    return isExcused ? { kind: "excused", reason: "Canvas's gradebook says so." } : undefined
  }

  readonly whyCollectionIsVoid = memoize((look: Collection): string | undefined => {
    const isRepeatOf = (id: string | undefined): boolean =>
      this.#facts.collections.some((old) => old.id === id && isRepeatedBy(old, look))
    return this.#void.find(({ collection }) => collection === look.id || isRepeatOf(collection))?.reason
  })

  voidSubmissionsOf(student: Student): readonly { readonly submission: string; readonly reason: string }[] {
    return this.#void.flatMap(({ submission, students, reason }) =>
      submission !== undefined && students.includes(student) ? [{ submission, reason }] : [],
    )
  }

  /**
   * The time that the instructor has given a submission. A later download often has the whole class's earlier work too,
   * so a collection's time is only for what was new in it, and the earliest time of any collection counts.
   * @param foundIn  the collections that have the submission, oldest first
   */
  timeOf(authors: readonly Student[], id: string, foundIn: readonly Collection[]): number | undefined {
    const own = this.ownTimeOf(authors, id)
    if (own !== undefined) return own

    const times = foundIn.map(({ id }) => this.#times.find(({ collection }) => collection === id)?.time)
    return times[0] === undefined ? undefined : Math.min(...times.filter((time) => time !== undefined))
  }

  /** The time of a line that names the submission itself, and not its collection. */
  ownTimeOf(authors: readonly Student[], id: string): number | undefined {
    const own = this.#times.find(
      ({ submission, students }) => submission === id && students.some((student) => authors.includes(student)),
    )
    return own?.time
  }

  #resolveExtension(extension: Extension, path: SettingPath): Resolved<Extension> {
    const { projects, errorAt } = this.#settings
    const isMoved = (project: number | string): boolean => moves(extension, Number(project), this.#settings)

    const hasEffect = extension.projects ? extension.projects.every(isMoved) : Object.keys(projects).some(isMoved)
    if (!hasEffect) {
      throw errorAt(
        path,
        'this extension has no effect; its projects must have a "due" or "closes", and "until" must be after that',
      )
    }

    return { ...extension, students: this.#authors.namedInSettings(extension.student, [...path, "student"]) }
  }

  #resolveScore(score: HandScore, path: SettingPath): Resolved<HandScore> {
    const { errorAt, bonusPercent } = this.#settings
    const { project, exam } = score

    // A student is often excused in advance.
    const isCollected = this.#facts.collections.some((collection) => collection.project === project)
    if (project !== undefined && !isCollected && score.score !== "excused") {
      throw errorAt([...path, "project"], `project ${project} has not been collected yet`)
    }
    if (exam !== undefined && !this.#facts.markings.some(({ name }) => name === exam)) {
      throw errorAt([...path, "exam"], `no exam named "${exam}" has been marked yet`)
    }
    if (score.score !== "excused" && Math.round(100 * score.score) > 100 + bonusPercent) {
      throw errorAt([...path, "score"], `expected at most the full points and the bonus of ${bonusPercent}%`)
    }

    return { ...score, students: this.#authors.namedInSettings(score.student, [...path, "student"]) }
  }

  #resolveTarget<Setting extends Target>(setting: Setting, path: SettingPath): Resolved<Setting> {
    const { errorAt } = this.#settings
    const { collection, submission, student } = setting

    if (submission === undefined || student === undefined) {
      this.#requireCollection(collection ?? "", [...path, "collection"])
      return { ...setting, students: [] }
    }

    const authors = this.#requireSubmission(submission, [...path, "submission"])
    const students = this.#authors.namedInSettings(student, [...path, "student"])
    if (!students.every((named) => authors.includes(named))) {
      throw errorAt([...path, "submission"], `${student} has not handed in ${submission}; see grade --history`)
    }
    return { ...setting, students }
  }

  /** Work cannot have been handed in after we collected it, so such a time has a typing error. */
  #refuseImpossibleTime(setting: Resolved<Settings["times"][number]>, path: SettingPath): void {
    const { errorAt, timeZone } = this.#settings
    const hasIt = ({ submission, authors }: Entry): boolean =>
      submission === setting.submission &&
      authors.some((author) => this.#authors.studentsOf(author)?.some((student) => setting.students.includes(student)))

    const first = this.#facts.collections.find(({ id, entries }) => id === setting.collection || entries.some(hasIt))
    if (first && setting.time > first.time) {
      throw errorAt(path, `expected a time before ${formatTime(first.time, timeZone)}, when this work was collected`)
    }
  }

  #requireCollection(id: string, path: SettingPath): void {
    if (this.#facts.collections.some((collection) => collection.id === id)) return
    throw this.#settings.errorAt(path, `there is no collection ${id}; report.html lists them all`)
  }

  /** @returns the students who have handed in the submission */
  #requireSubmission(id: string, path: SettingPath): readonly Student[] {
    const entries = this.#facts.collections.flatMap(({ entries }) =>
      entries.filter(({ submission }) => submission === id),
    )
    if (entries.length === 0) {
      throw this.#settings.errorAt(path, `there is no submission ${id}; grade --history shows a student's ids`)
    }
    return entries.flatMap(({ authors }) => authors).flatMap((author) => this.#authors.studentsOf(author) ?? [])
  }

  /** Two assistants may each add a line about the same thing, and neither should win silently. */
  #refuseRepeats<Setting extends Pick<Target, "student">>(
    name: string,
    all: readonly Resolved<Setting>[],
    subjectOf: (setting: Setting) => readonly unknown[],
  ): void {
    const subjects = all.map((setting) => {
      const who = setting.students[0]?.folderName ?? setting.student // as written, if they have left the course
      return JSON.stringify([who, subjectOf(setting)])
    })

    const repeat = subjects.findIndex((subject, i) => subjects.indexOf(subject) < i)
    if (repeat >= 0) {
      throw this.#settings.errorAt([name, repeat], "an earlier line is about the same thing; keep one of them")
    }
  }
}
