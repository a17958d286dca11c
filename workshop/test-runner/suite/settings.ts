/** Holds the settings of the current run, so that a suite's helpers can read them from anywhere. */
import type { RunSettings } from "./protocol.ts"

let current: RunSettings | undefined
let generation = 0

export function settings(): RunSettings {
  if (!current) throw new Error("no project is under test")
  return current
}

export function setSettings(to: RunSettings): void {
  current = to
  generation++
}

/**
 * Returns a getter for a value that `make` creates on first use. The value is created anew whenever another project is
 * loaded.
 */
export function perProject<T extends object>(make: () => T): () => T {
  let cached: { readonly value: T; readonly generation: number } | undefined
  return () => {
    if (cached?.generation !== generation) cached = { value: make(), generation }
    return cached.value
  }
}
