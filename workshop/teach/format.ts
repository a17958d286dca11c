/** What an instructor stores states the number of its format, so that no release misreads what a later one wrote. */
import * as z from "zod"
import { UsageError } from "../lib/usage-error.ts"

const withFormat = z.object({ format: z.number().int().positive().default(1) })

/**
 * @param place  where `json` was read from
 * @returns its format, which is 1 if it states none
 * @throws UsageError if that is newer than `newest`
 */
export function requireKnownFormat(place: string, json: unknown, newest: number): number {
  const format = withFormat.safeParse(json).data?.format
  if (format === undefined) throw new UsageError(`${place} is damaged: expected the number of its format`)
  if (format <= newest) return format

  throw new UsageError(
    `${place} has format ${format}, but this release of the workshop reads formats only up to ${newest}. Nothing was changed. To get a newer release, run "git pull" and "npm ci"`,
  )
}
