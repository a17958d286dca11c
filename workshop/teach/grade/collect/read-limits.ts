/** The limits on reading one upload, or one archive with a whole class's work. */

/** What has been read so far, from all of an upload's archives together. */
export interface UnpackTotals {
  entries: number
  bytes: number
}

const maxEntries = 200_000
export const maxBytes = 2 ** 30

export const tooLarge = "it is too large: the limit is 1 GiB"
const tooManyEntries = `it has too many files: the limit is ${maxEntries.toLocaleString("en-US")}`

/** Its message names the limit. Whoever reports it knows whose file it is, and so what can be done about it. */
export class LimitExceeded extends Error {
  override readonly name = "LimitExceeded"
}

/** Adds to the running totals, and throws if they exceed the limits. Even a small archive can expand enormously. */
export function addToTotal(unpacked: UnpackTotals, entries: number, bytes: number): void {
  unpacked.entries += entries
  unpacked.bytes += bytes

  if (unpacked.entries > maxEntries) throw new LimitExceeded(tooManyEntries)
  if (unpacked.bytes > maxBytes) throw new LimitExceeded(tooLarge)
}
