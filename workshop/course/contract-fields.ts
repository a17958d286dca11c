/**
 * The fields of the projects' contracts in which `assertMatches` allows no additional keys: see
 * `test-runner/suite/values/compare.ts`.
 */
export const strictFields = {
  records: new Set(["nextIndex", "matchIndex", "leaders", "sessions"]),
  payloads: new Set(["command", "store"]),
}
