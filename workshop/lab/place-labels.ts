/** Places the labels on one line of the timeline so that none overlaps another. Lengths are in pixels. */

export interface Label {
  /** The middle of the label. */
  readonly x: number
  readonly width: number
  /** How far the label may be moved to find room. If that is not enough, it is left out. */
  readonly slack?: number
}

/** The least distance between two labels. */
const gap = 3

/**
 * Returns the labels that have room between `left` and `right`, each as near as possible to where it wants to be.
 * @param labels  the most important first
 */
export function placeLabels<L extends Label>(labels: readonly L[], left: number, right: number): readonly L[] {
  const placed: L[] = []

  for (const label of labels) {
    const { width, slack = 0 } = label
    const wanted = Math.min(Math.max(label.x, left + width / 2), right - width / 2)
    const distanceTo = (other: Label): number => (other.width + width) / 2 + gap

    const besideOthers = placed.flatMap((other) => [other.x - distanceTo(other), other.x + distanceTo(other)])
    const hasRoom = (x: number): boolean =>
      x - width / 2 >= left - 0.5 &&
      x + width / 2 <= right + 0.5 &&
      placed.every((other) => Math.abs(other.x - x) >= distanceTo(other) - 0.5)

    const nearestFirst = [wanted, ...besideOthers].toSorted((a, b) => Math.abs(a - wanted) - Math.abs(b - wanted))
    const x = nearestFirst.find((candidate) => Math.abs(candidate - wanted) <= slack && hasRoom(candidate))
    if (x !== undefined) placed.push({ ...label, x })
  }
  return placed
}
