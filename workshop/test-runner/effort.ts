/**
 * Limits on how much work `workshop test` does. Students always get `fullEffort`. The workshop's own tests use less, to
 * save time.
 */
export interface Effort {
  /** The largest share of the usual random seeds that is run, from 0 to 1. */
  readonly maxThoroughness: number
  /** The most processes that may share a suite. */
  readonly maxProcesses: number
  /** Whether the project's type errors are looked for. */
  readonly checksTypes: boolean
}

export const fullEffort: Effort = { maxThoroughness: 1, maxProcesses: Infinity, checksTypes: true }
