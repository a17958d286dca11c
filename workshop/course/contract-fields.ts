/** The fields of the projects' contracts to which a student may add nothing. `matches` compares them strictly. */
export const strictFields = {
  records: new Set(["nextIndex", "matchIndex", "leaders", "sessions"]),
  payloads: new Set(["command", "store"]),
}
