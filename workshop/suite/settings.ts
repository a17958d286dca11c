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

/** A value that is created on first use for each project under test. */
export function perProject<T extends object>(make: () => T): () => T {
  let cached: { readonly value: T; readonly generation: number } | undefined
  return () => {
    if (cached?.generation !== generation) cached = { value: make(), generation }
    return cached.value
  }
}
