/** Says whether tests are running in this tab. A crash leaves it set, whereas an ordinary reload clears it. */
export const runMarker = {
  key: "raft-workshop-tests-running",

  isSet(): boolean {
    try {
      return sessionStorage.getItem(this.key) === "true"
    } catch {
      return false
    }
  },

  set(isRunning: boolean): void {
    try {
      sessionStorage.setItem(this.key, String(isRunning))
    } catch {
      // without storage, no work survives a reload that could crash it again
    }
  },
}
