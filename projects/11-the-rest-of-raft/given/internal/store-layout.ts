/**
 * Provided. A snapshot holds the store as project 1's `kv.ts` has laid it out. If that file has since been given
 * another layout, it might find no keys in the snapshot, and the server would go on as if nothing had been written.
 */
import { machine } from "#10-the-system"
import { isTable } from "../../../01-kv-server/given/table.ts"

/** @throws Error unless the store is laid out like the ones that this server's code makes */
export function requireOwnLayout(store: unknown): void {
  if (isLike(store, machine.initial.store)) return

  // Some stores, such as a tree, take on their layout only with their first key.
  const { state } = machine.apply(machine.initial, { type: "plain", command: { name: "SET", args: ["key", "value"] } })
  if (isLike(store, state.store)) return

  throw new Error(
    `the store in this snapshot is ${describeLayout(store)}, but project 1's kv.ts uses ${describeLayout(state.store)}. ` +
      "Run the version of kv.ts that wrote the data",
  )
}

const isLike = (store: unknown, example: unknown): boolean => describeLayout(store) === describeLayout(example)

/** Looks only at what does not depend on the keys, so that no code is refused its own snapshot. */
function describeLayout(store: unknown): string {
  if (isTable(store)) return "a table"
  if (Array.isArray(store)) return "an array"
  if (typeof store !== "object" || store === null) return "a single value"
  return Object.values(store).some(isTable) ? "an object with a table in it" : "an object"
}
