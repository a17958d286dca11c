import { clip } from "../lib/text/style.ts"
import { show } from "./show.ts"

/** A call to one of the student's functions. It is formatted only after a failure, since a suite makes a million calls. */
export interface Call {
  readonly name: string
  readonly args: readonly unknown[]
}

/** The current check's id, its active calls (outermost first), and what it is waiting for. */
export const running: { check: string; calls: readonly Call[]; awaited: Call | string | undefined } = {
  check: "",
  calls: [],
  awaited: undefined,
}

/** The call that has not returned, or whose promise has not settled. */
export function pendingCall(): Call | undefined {
  const { calls, awaited } = running
  return calls[0] ?? (typeof awaited === "object" ? awaited : undefined)
}

/** In characters. */
const maxLength = 300

/** `lastIndex({ base: { index: 0, term: 0 }, entries: [] })` */
export function formatCall({ name, args }: Call): string {
  const texts = args.map((arg) => clip(show(arg), maxLength))
  const most = fairShare(texts.map(({ length }) => length))
  return `${name}(${texts.map((text) => clip(text, most)).join(", ")})`
}

/** The maximum length of the text for one argument. Long arguments share the space that short ones leave unused. */
function fairShare(lengths: readonly number[]): number {
  let left = maxLength
  for (const [i, length] of lengths.toSorted((a, b) => a - b).entries()) {
    const share = Math.floor(left / (lengths.length - i))
    if (length > share) return share
    left -= length
  }
  return maxLength
}
