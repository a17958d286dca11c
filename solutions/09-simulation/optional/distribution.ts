import type { Distribution, Millis, Random } from "../../../projects/09-simulation/contract.ts"
import { requireDistribution } from "../../../projects/09-simulation/given/check.ts"

/** Optional, rules 29 to 31. */
export function sample(distribution: Distribution, random: Random): Millis {
  requireDistribution("distribution", distribution)
  switch (distribution.kind) {
    case "constant":
      return distribution.ms
    case "uniform":
      return between(distribution.from, distribution.to, random.next())
    case "quantiles":
      return quantile(distribution.points, random.next())
  }
}

/** Returns the quantile for `fraction`, interpolating between the points. */
function quantile(points: readonly (readonly [number, Millis])[], fraction: number): Millis {
  let before = 0
  let least = 0
  for (const [after, most] of points) {
    // This is the first point beyond `fraction`, so `after` is greater than `before` and there is no division by 0.
    if (fraction < after) return between(least, most, (fraction - before) / (after - before))

    before = after
    least = most
  }
  return least
}

/** Interpolates between `from` and `to`. The result never exceeds `to`, even with rounding errors. */
function between(from: Millis, to: Millis, fraction: number): Millis {
  return Math.min(to, from + (to - from) * fraction)
}
