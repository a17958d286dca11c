/** Shortens a text that has one step in each line, such as a test's scenario. The last steps matter most. */
import { linesOf } from "./lines.ts"
import { count } from "./style.ts"

/** The space for a text: `rows` lines of `width` characters. */
export interface Space {
  readonly rows: number
  readonly width: number
}

export const rowsOf = (text: string, width: number): number => linesOf(text, width).length

/** The first step often describes the start, so it is kept if there are at least this many rows. */
const minRowsForFirstStep = 4

/** A step that is kept, and how many steps were left out just before it. */
interface KeptStep {
  readonly text: string
  readonly leftOutBefore: number
}

/**
 * Returns as much of `text` as fits. Older steps are cut to one row each. If that is not enough, repeated steps are
 * folded, and then the oldest ones are left out. A note such as `(+7 lines)` stands for what is missing.
 */
export function shortenSteps(text: string, space: Space): string {
  if (rowsOf(text, space.width) <= space.rows) return text

  // A value that is printed over several lines belongs to the step in which it begins.
  const steps = text.replaceAll(/\n(?: +|(?=[\]}]))/g, " ").split("\n")
  const earlier = steps.slice(0, -1)
  const lastStep = steps.at(-1) ?? ""

  const sparesOneRow = earlier.length > 0 && space.rows > 2
  const last = abridge(lastStep, sparesOneRow ? { ...space, rows: space.rows - 1 } : space)
  const rows = space.rows - rowsOf(last, space.width)
  if (rows === 0) return abridge(formatStep({ text: lastStep, leftOutBefore: earlier.length }), space)

  const kept = earlier.length <= rows ? earlier.map(keep) : leaveOutOldest(foldRepeats(earlier), rows)
  return [...fillRows(kept.map(formatStep), { ...space, rows }), last].join("\n")
}

const keep = (text: string): KeptStep => ({ text, leftOutBefore: 0 })

const formatStep = ({ text, leftOutBefore }: KeptStep): string =>
  leftOutBefore === 0 ? text : `(+${count(leftOutBefore, "line")}) ${text}`

/** The longest cycle of steps that is recognized, such as a request, its reply and a timeout. */
const maxCycleLength = 3

/** Of a cycle of steps that repeats with only its numbers changed, keeps the last round. */
function foldRepeats(steps: readonly string[]): readonly KeptStep[] {
  const patterns = steps.map((step) => step.replaceAll(/\b\d+\b/g, "#"))
  const kept: KeptStep[] = []

  let at = 0
  while (at < steps.length) {
    const leftOutBefore = repeatedStepsAt(patterns, at)
    kept.push({ text: steps[at + leftOutBefore] ?? "", leftOutBefore })
    at += leftOutBefore + 1
  }
  return kept
}

/** If a cycle begins at `start` and has at least three rounds, returns the number of steps before its last round. */
function repeatedStepsAt(patterns: readonly string[], start: number): number {
  for (let length = 1; length <= maxCycleLength; length++) {
    let repeated = 0
    while (patterns[start + repeated] === patterns[start + repeated + length]) repeated++
    if (repeated >= 2 * length) return repeated
  }
  return 0
}

function leaveOutOldest(steps: readonly KeptStep[], rows: number): readonly KeptStep[] {
  if (steps.length <= rows) return steps

  const start = rows >= minRowsForFirstStep - 1 ? 1 : 0
  const end = steps.length - (rows - start)
  const leftOut = steps.slice(start, end).reduce((sum, { leftOutBefore }) => sum + leftOutBefore + 1, 0)

  const latest = steps
    .slice(end)
    .map((step, i) => (i === 0 ? { ...step, leftOutBefore: leftOut + step.leftOutBefore } : step))
  return [...steps.slice(0, start), ...latest]
}

/** Gives each step one row, and the rows that are left over to the latest steps. */
function fillRows(steps: readonly string[], { rows, width }: Space): readonly string[] {
  let spareRows = rows - steps.length

  const latestFirst = steps.toReversed().map((step) => {
    const clipped = clipToRows(step, { rows: 1 + spareRows, width })
    spareRows -= rowsOf(clipped, width) - 1
    return clipped
  })
  return latestFirst.toReversed()
}

/** Keeps the beginning of a text. */
export function clipToRows(text: string, { rows, width }: Space): string {
  const lines = linesOf(text, width)
  if (lines.length <= rows) return text

  const [lastLine = ""] = linesOf(lines[rows - 1] ?? "", width - " …".length)
  return [...lines.slice(0, rows - 1), `${lastLine} …`].join("\n")
}

/** Keeps both ends of a line, since a scenario's last line often ends with the name of the values that differ. */
export function abridge(line: string, { rows, width }: Space): string {
  let abridged = line
  for (let half = Math.floor((rows * width) / 2); rowsOf(abridged, width) > rows && half > 0; half -= 2) {
    const start = line.slice(0, half).replace(/ \S{0,20}$/, "")
    const end = line.slice(-half).replace(/^\S{0,20} /, "")
    abridged = `${start} … ${end}`
  }
  return abridged
}
