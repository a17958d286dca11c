/** Decides how a random search divides its schedules among clusters of different sizes. */

/** Some of a search's schedules, all with the same number of servers. */
export interface Portion {
  readonly servers: number
  readonly schedules: number
}

/**
 * Most bugs show soonest with three servers, whose counterexamples are also the easiest to read, so those come first. A
 * mistake in counting may need an even size, which shows it quickly. Others need a majority of three, and are rare even
 * then. `npm run bench verdicts` measures what these shares find.
 */
const shares = [
  { servers: 3, share: 0.6 },
  { servers: 4, share: 0.1 },
  { servers: 5, share: 0.3 },
] as const

export const searchedSizes: readonly number[] = shares.map(({ servers }) => servers)

/** Divides the schedules among the sizes. If there are only a few, the larger clusters get none. */
export function divideSchedules(schedules: number): readonly Portion[] {
  const [smallest, ...others] = shares
  const larger = others.map(({ servers, share }) => ({ servers, schedules: Math.floor(share * schedules) }))
  const rest = larger.reduce((left, portion) => left - portion.schedules, schedules)
  return [{ servers: smallest.servers, schedules: rest }, ...larger].filter((portion) => portion.schedules > 0)
}
