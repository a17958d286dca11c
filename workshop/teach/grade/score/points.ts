/** Turns a share of a project's points into a score. */

/** The score for a share of a project's points, after a late penalty. */
export function scoreFor(share: number, points: number, penaltyPercent = 0): number {
  return roundToHundredths(points * share * (1 - penaltyPercent / 100))
}

export const roundToHundredths = (value: number): number => Math.round(value * 100) / 100
