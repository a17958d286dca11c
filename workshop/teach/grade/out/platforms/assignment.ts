/**
 * Decides what goes into a file for Canvas or Moodle. An upload overwrites what the platform has, so a file has only
 * scores that work has earned or that the instructor has set, on the platform's scale, and never replaces a grade that
 * somebody else has put there.
 */
import { oneLine } from "../../../../lib/text/style.ts"
import { UsageError } from "../../../../lib/usage-error.ts"
import type { Student } from "../../../people/roster.ts"
import type { ExportedGrade } from "../../facts/facts.ts"
import type { Gradebook } from "../../score/gradebook.ts"
import type { Outcome } from "../../score/outcome.ts"
import { roundToHundredths } from "../../score/points.ts"
import type { ProjectScore } from "../../score/project-score.ts"
import { isNotStarted } from "../../score/unbegun.ts"
import type { Settings } from "../../settings/settings.ts"

/** Our score for a student. `no work` is the 0 that `grades.csv` has for somebody from whom nothing counts. */
export type OurScore = number | "no work" | undefined

/** One student in one of the platform's assignments. */
export interface Participant {
  readonly student: Student
  /** The platform's id for the student. */
  readonly id: string
  readonly score: OurScore
  /** What the roster has as the student's grade. Empty if it has none. */
  readonly existing: string
}

export interface Assignment {
  readonly platform: "Canvas" | "Moodle"
  /** As in `project 4`, `project 2-3`, or an exam's name. */
  readonly name: string
  readonly points: number
  /** What the roster says that the assignment is out of, if it does. */
  readonly maximum: number | undefined
  readonly participants: readonly Participant[]
}

export interface PlannedAssignment extends Assignment {
  /** What to write, for each participant who gets a grade. */
  readonly grades: ReadonlyMap<Participant, number>
  /** Those whose grade on the platform is not ours, and so stays. */
  readonly kept: readonly Participant[]
  /** The grades that our files have had so far, oldest first. */
  readonly exported: readonly ExportedGrade[]
  /** What the instructor has yet to say about the scale. */
  readonly question: "scale" | "bonus" | undefined
}

/** Adds a student's scores for the projects of one assignment. A sum without an excused project would look low. */
export function ourScoreFor(parts: readonly ProjectScore[]): OurScore {
  if (parts.some(({ outcome }) => outcome.score === undefined)) return undefined
  if (!parts.some(({ outcome, best }) => isDecided(outcome) || (best && !isNotStarted(best.verdict)))) return "no work"
  return roundToHundredths(parts.reduce((sum, { outcome }) => sum + (outcome.score ?? 0), 0))
}

const isDecided = ({ kind }: Outcome): boolean => kind === "set by hand"

/** Both platforms write numbers as the user's language does: `1,000.50`, `1.000,50` or `1 000,50`. */
function parseNumber(text: string): number | undefined {
  const [, whole, fraction = "0"] = /^(\d+|\d{1,3}(?:[.,\s]\d{3})+)(?:[.,](\d+))?$/.exec(text) ?? []
  return whole === undefined ? undefined : Number(`${whole.replace(/\D/g, "")}.${fraction}`)
}

/**
 * @returns `undefined` if there is no scale. An assignment for extra credit has a maximum of 0
 * @throws UsageError if the cell is not a number
 */
export function parseMaximum(cell: string, name: string): number | undefined {
  const maximum = cell === "" ? 0 : parseNumber(cell)
  if (maximum === undefined) {
    throw new UsageError(`roster.csv: expected a number as the maximum for ${name}, but found "${oneLine(cell)}"`)
  }
  return maximum === 0 ? undefined : maximum
}

export function plan(assignment: Assignment, gradebook: Gradebook): PlannedAssignment {
  const { settings } = gradebook
  const { name, points, maximum, participants } = assignment
  const { scale, bonus } = settings.platform
  const factor = scale === "convert" && maximum !== undefined && points > 0 ? maximum / points : 1
  const limit = bonus === "cap" ? (maximum ?? Infinity) : Infinity

  const exported = gradebook.exported.filter((each) => each.assignment === name)
  const earlier = new Set(exported.map(({ id, grade }) => `${id} ${grade}`))
  const grades = new Map<Participant, number>()
  const kept: Participant[] = []

  for (const participant of participants) {
    const { id, score, existing } = participant
    const grade = typeof score === "number" ? Math.min(limit, roundToHundredths(score * factor)) : undefined
    const found = parseNumber(existing)
    const isOurs = found !== undefined && (found === grade || earlier.has(`${id} ${found}`))

    if (existing !== "" && !isOurs) kept.push(participant)
    else if (grade !== undefined) grades.set(participant, grade)
  }

  return { ...assignment, grades, kept, exported, question: questionAbout(assignment, [...grades.values()], settings) }
}

/**
 * Whether a maximum is our points with some room for the bonus. Only then may our numbers go there unchanged, so that
 * one answer does not also cover next week's assignment, which somebody has left at 100.
 */
export function hasRoomForBonus({ points, maximum = points }: Assignment, { bonusPercent }: Settings): boolean {
  return points <= maximum && maximum <= Math.ceil(roundToHundredths(points * (1 + bonusPercent / 100)))
}

function questionAbout(assignment: Assignment, grades: readonly number[], settings: Settings) {
  const { platform, points, maximum } = assignment
  const { scale, bonus } = settings.platform
  if (maximum === undefined) return undefined

  const isScaleKnown =
    maximum === points || scale === "convert" || (scale === "keep" && hasRoomForBonus(assignment, settings))
  if (!isScaleKnown) return "scale"

  // Canvas takes a grade above the maximum as extra credit, and Moodle skips it.
  const mayExceed = platform === "Canvas" && bonus === "keep"
  return !mayExceed && grades.some((grade) => grade > maximum) ? "bonus" : undefined
}
