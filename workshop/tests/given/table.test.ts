/** Tests project 1's provided table, and what project 11 does with a snapshot of another kind of store. */
import fc from "fast-check"
import { expect, test } from "vitest"
import { emptyTable, keysOf, read, remove, toObject, write } from "../../../projects/01-kv-server/given/table.ts"
import type * as Machine from "../../../projects/11-the-rest-of-raft/given/machine.ts"
import { parseStage } from "../../course/stages.ts"
import { loadMutants } from "../../test-runner/bundle/load-mutants.ts"
import { editsIn, referenceSource } from "../../test-runner/compile/code-source.ts"
import { loadWithReference } from "../helpers/load-code.ts"

test("a table behaves like a Map, and no change reaches an earlier table", () => {
  const anyKey = fc.constantFrom("", "a", "__proto__", "constructor", "costarring", "liquid") // the last two collide
  const anyChanges = fc.array(fc.tuple(anyKey, fc.option(fc.string())), { size: "medium" })

  const agreesWithMap = fc.property(anyChanges, (changes) => {
    const model = new Map<string, string>()
    let table = emptyTable

    for (const [key, value] of changes) {
      const next = value === null ? remove(table, key) : write(table, key, value)
      expect(read(table, key)).toBe(model.get(key))

      if (value === null) model.delete(key)
      else model.set(key, value)
      table = next
    }

    expect(keysOf(table).sort()).toEqual([...model.keys()].sort())
    expect(new Map(Object.entries(toObject(table)))).toEqual(model)
  })
  fc.assert(agreesWithMap, { seed: 1 })
})

test("a key is in the bucket in which stored snapshots have it", () => {
  expect(write(emptyTable, "greeting", "hello")[62]?.[27]).toEqual([["greeting", "hello"]])
})

test("a table that has been spread into an object is refused", () => {
  const spread = { ...emptyTable, key: "value" }
  expect(() => read(spread, "key")).toThrow("`write`")
})

const table = write(emptyTable, "a", "1")
const pairs = [["a", "1"]]

test.each([
  { variant: "none", own: table, others: [{}, { a: "1" }, pairs, { table }, null] },
  { variant: "state-as-pairs", own: pairs, others: [table, { a: "1" }] },
])(
  "a snapshot is read only if its store has the code's layout (variant: $variant)",
  async ({ variant, own, others }) => {
    const { edits = [] } = loadMutants(parseStage("1")).variants.find(({ id }) => id === variant) ?? {}
    const source = { ...referenceSource, edits: editsIn(() => "solutions/01-kv-server", edits) }
    const machine = await loadWithReference<typeof Machine>(["projects/11-the-rest-of-raft/given/machine.ts"], source)
    const snapshotOf = (store: unknown) => machine.write({ ...machine.fullMachine.initial, store })

    expect(machine.read(snapshotOf(own)).store).toEqual(own)
    for (const store of others) expect(() => machine.read(snapshotOf(store))).toThrow("kv.ts")
  },
)
