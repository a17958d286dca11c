/**
 * Shortens a failure's details to fit a screen. The tests report all that they know, and only this file decides what a
 * reader can do without. The rules, the event and the values that differ are never shortened.
 */
import { memoize } from "../../lib/memoize.ts"
import { abridge, clipToRows, rowsOf, shortenSteps, type Space } from "../../lib/text/steps.ts"
import type { Detail } from "../suite/protocol.ts"
import { withoutContext } from "../suite/values/difference.ts"

/** How a kind of detail gets shorter. The result may need more than the space, if the detail has no shorter form. */
interface Shortening {
  readonly minRows: number
  readonly shorten: (text: string, space: Space) => string
}

const steps = (minRows: number): Shortening => ({ minRows, shorten: shortenSteps })
const beginning = (minRows: number): Shortening => ({ minRows, shorten: clipToRows })
const differingValue: Shortening = { minRows: 1, shorten: (text) => withoutContext(text).replaceAll(/\n +/g, " ") }

/** A result's later lines are about the events that the server has ignored since. */
const stepResult: Shortening = { minRows: 3, shorten: (text, space) => abridge(text.split("\n")[0] ?? "", space) }

/** A detail with any other label is always shown whole. */
const shortenings: ReadonlyMap<string, Shortening> = new Map([
  ["scenario", steps(1)],
  ["traffic", steps(0)],
  ["files", steps(0)],
  ["server", beginning(0)],
  ["result", stepResult],
  ["expected", differingValue],
  ["got", differingValue],
  ["fine print", beginning(0)],
  ["rules", beginning(0)],
  ["called", beginning(0)],
  ["ran", beginning(0)],
  ["read", beginning(0)],
])

/** A wish for room: as many rows as are free, up to `rows`, or else all that the details need, or nothing. */
interface Wish {
  readonly labels: readonly string[]
  readonly rows: number | "whole"
}

/** The rows that are free go to these wishes in turn, so the details that help most to find a bug come first. */
const wishes: readonly Wish[] = [
  { labels: ["scenario"], rows: 2 },
  { labels: ["server"], rows: 1 },
  { labels: ["rules"], rows: "whole" },
  { labels: ["result"], rows: 5 },
  { labels: ["scenario"], rows: 3 },
  { labels: ["server"], rows: 2 },
  { labels: ["traffic"], rows: 3 },
  { labels: ["scenario"], rows: 4 },
  { labels: ["server"], rows: 4 },
  { labels: ["ran"], rows: 1 },
  { labels: ["scenario"], rows: 7 },
  { labels: ["files"], rows: 4 },
  { labels: ["result"], rows: "whole" },
  { labels: ["fine print"], rows: "whole" },
  { labels: ["expected", "got"], rows: "whole" },
  { labels: ["server"], rows: "whole" },
  { labels: ["ran"], rows: 2 },
  { labels: ["read"], rows: "whole" },
  { labels: ["scenario"], rows: Infinity },
  { labels: ["traffic"], rows: Infinity },
  { labels: ["ran"], rows: Infinity },
  { labels: ["files"], rows: Infinity },
  { labels: ["called"], rows: "whole" },
]

/** The number of rows that each label has been given so far. */
type Shares = ReadonlyMap<string, number>

/** Returns the details that fit into `space`, in their order. If even the shortest form does not fit, returns that. */
export function shortenDetails(details: readonly Detail[], space: Space): readonly Detail[] {
  const forms = details.map(([label, text]) => ({
    label,
    within: memoize((rows: number) => shortenDetail([label, text], { rows, width: space.width })),
  }))
  const formsFor = (shares: Shares): readonly Form[] => forms.map(({ label, within }) => within(shares.get(label) ?? 0))
  const fits = (shares: Shares): boolean => formsFor(shares).reduce((sum, { rows }) => sum + rows, 0) <= space.rows

  if (fits(new Map(details.map(([label]) => [label, Infinity])))) return details

  let shares: Shares = new Map()
  for (const { labels, rows } of wishes) {
    const granting = (share: number): Shares => new Map([...shares, ...labels.map((label) => [label, share] as const)])
    const share = sharesToTry(rows, space).find((each) => fits(granting(each)))
    if (share !== undefined) shares = granting(share)
  }

  return formsFor(shares).flatMap(({ shown }) => shown)
}

/** The largest comes first. */
function sharesToTry(rows: Wish["rows"], space: Space): readonly number[] {
  if (rows === "whole") return [Infinity]

  const most = Math.min(rows, space.rows)
  return Array.from({ length: most }, (_, i) => most - i)
}

/** A detail as it is shown, and the rows that it takes. `shown` is empty if the detail is left out. */
interface Form {
  readonly shown: readonly Detail[]
  readonly rows: number
}

function shortenDetail([label, text]: Detail, { rows: share, width }: Space): Form {
  const formOf = (shownText: string): Form => ({ shown: [[label, shownText]], rows: rowsOf(shownText, width) })

  const whole = formOf(text)
  const shortening = shortenings.get(label)
  if (!shortening) return whole

  const rows = Math.max(shortening.minRows, share)
  if (rows === 0) return { shown: [], rows }
  return whole.rows <= rows ? whole : formOf(shortening.shorten(text, { rows, width }))
}
