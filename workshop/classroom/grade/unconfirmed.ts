import type { CheckOutcome } from "../../run/outcome.ts"

/**
 * Finds the points that hard-coded answers could have earned. Most checks use a few fixed examples, whose answers anyone can record.
 * Others try thousands of cases or use random inputs, and pass with a secret seed only if the function really works: see ADR 24.
 */

export type GradedCheck = CheckOutcome & { readonly unconfirmed?: true }

/** Each line has a pattern of check ids, then the checks that must pass with a secret seed to confirm them. The first match applies. */
const confirmations = String.raw`
  4[ab]|4g\.10                  4g.10
  4c\.8|4g\.9                   4g.1 4g.2 4g.9
  4c\.[1-4]$|4d\.1$|4g\.[12]$   4g.1 4g.2
  4d\.[28]|4g\.4                4g.1 4g.2 4g.4
  4e\.[78]|4g\.[78]             4g.1 4g.2 4g.4 4g.5
  4f|4g\.3                      4g.3
  4[c-e]|4g\.[56]               4g.1 4g.2 4g.5 4g.6
  8a\.[1-6]$|8b                 8b.21
  8a\.2[02]                     8a.20 8a.22 8a.24
  8a\.2[17]                     8a.27
  8a                            8a.24
  8c                            8c.2 8c.8 8c.13 8c.16
  8d                            8d.5
  8e                            8e.6
  8f                            8f.26
  8g                            8g.2 8g.3 8g.4 8g.5`
  .trim()
  .split("\n")
  .map((line) => line.trim().split(/ +/))

const neededFor = (id: string): readonly string[] =>
  confirmations.find(([pattern]) => new RegExp(`^(${pattern})`).test(id))?.slice(1) ?? []

const passedIn = (checks: readonly CheckOutcome[]): readonly string[] =>
  checks.flatMap(({ id, failure }) => (failure ? [] : [id]))

/**
 * Marks the checks that passed but cannot be confirmed.
 * @param rerun  runs the given checks again with a secret seed
 */
export async function markUnconfirmed(
  checks: readonly CheckOutcome[],
  rerun: (some: readonly CheckOutcome[]) => Promise<readonly CheckOutcome[]>,
): Promise<readonly GradedCheck[]> {
  const passed = passedIn(checks)
  const needed = checks.filter(({ id }) => passed.includes(id) && neededFor(id).includes(id))
  const confirmed = needed.length === 0 ? [] : passedIn(await rerun(needed))
  const isConfirmed = (id: string): boolean => neededFor(id).every((each) => confirmed.includes(each))
  return checks.map((check) => (check.failure || isConfirmed(check.id) ? check : { ...check, unconfirmed: true }))
}
