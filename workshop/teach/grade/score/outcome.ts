/**
 * The state of one student in one project. Every output is made from this type, so none of them can show a number that
 * the others do not have.
 */
import { roundToHundredths } from "./points.ts"

export type Outcome =
  /** A submission has run, and this is what the best one earns. */
  | { readonly kind: "scored"; readonly score: number }
  | { readonly kind: "set by hand"; readonly score: number; readonly reason: string }
  /** The project was collected after the student's deadline, or has none, and nothing that counts was there. */
  | { readonly kind: "missing"; readonly score: 0 }
  /** No work has come, but the project has not been collected since the student's deadline. */
  | { readonly kind: "not due"; readonly score?: undefined; readonly due: number }
  | { readonly kind: "excused"; readonly score?: undefined; readonly reason: string }
  /** Something that could raise the score has not been downloaded or run yet, or needs the instructor. */
  | {
      readonly kind: "pending"
      readonly score?: undefined
      readonly waitsFor: "download" | "export" | "run" | "decision" | "extension" | "confirmation"
    }

/** An outcome, and the points that it is out of. */
export interface OutOf {
  readonly outcome: Outcome
  readonly points: number
}

/** Adds scores. An excused project counts for neither sum. Any other without a number leaves the total without one. */
export function sumOf(parts: readonly OutOf[]): OutOf {
  const counted = parts.filter(({ outcome }) => outcome.kind !== "excused")
  const points = roundToHundredths(counted.reduce((sum, part) => sum + part.points, 0))

  const outcomes = (counted.length > 0 ? counted : parts).map(({ outcome }) => outcome)
  const unknown = outcomes.find(({ kind }) => kind === "pending") ?? outcomes.find(({ score }) => score === undefined)
  if (unknown) return { outcome: unknown, points }

  const score = roundToHundredths(outcomes.reduce((sum, outcome) => sum + (outcome.score ?? 0), 0))
  return { outcome: { kind: "scored", score }, points }
}

/** What a table shows for an outcome: its number, or else the name of its state. */
export const cellOf = ({ score, kind }: Outcome): number | string => score ?? kind
