import fc from "fast-check"
import { expect, test } from "vitest"
import { Random } from "../../../lib/random.ts"
import { checkLinearizable, type Operation } from "../../../raft/linearizability/index.ts"

let clients = 0

/** Creates an operation on key `x`, each time with a new client. */
const by = <const What extends object>(what: What, invoked: number, returned: number | null) =>
  ({ ...what, client: `c${++clients}`, key: "x", invoked, returned }) as const

function bruteForce(history: readonly Operation[]): boolean {
  const attempt = (left: readonly Operation[], state: string | null): boolean =>
    left.every(({ returned }) => returned === null) ||
    left.some((operation) => {
      const first = left.every(({ returned }) => returned === null || returned >= operation.invoked)
      const next = first ? apply(state, operation) : undefined
      return (
        next !== undefined &&
        attempt(
          left.filter((each) => each !== operation),
          next,
        )
      )
    })
  return attempt(history, null)
}

function apply(state: string | null, operation: Operation): string | null | undefined {
  switch (operation.type) {
    case "read":
      return operation.returned === null || operation.result === state ? state : undefined
    case "write":
      return operation.value
    case "cas": {
      const hit = state === operation.expected
      if (operation.done !== null && operation.done !== hit) return undefined
      return hit ? operation.value : state
    }
  }
}

const values = fc.constantFrom("1", "2", "3")

const times = fc
  .tuple(fc.nat(12), fc.nat(6), fc.boolean(), fc.boolean())
  .map(([from, length, a, b]) => [from, a && b ? null : from + length] as const)

const operations: fc.Arbitrary<Operation> = fc
  .tuple(times, fc.constantFrom("read", "write", "cas"), values, fc.option(values), fc.boolean())
  .map(([[invoked, returned], type, value, other, done]): Operation => {
    if (type === "read") return by({ type, result: other }, invoked, returned)
    if (type === "write") return by({ type, value }, invoked, returned)
    return by({ type: "cas", expected: other, value, done: returned === null ? null : done }, invoked, returned)
  })

test("the result matches a brute-force search, and the reported set of operations is minimal", () => {
  fc.assert(
    fc.property(fc.array(operations, { maxLength: 7 }), (history) => {
      const found = checkLinearizable(history)
      expect(found.linearizable).toBe(bruteForce(history))

      if (found.linearizable) return

      expect(bruteForce(found.part)).toBe(false)

      for (const left of found.part) {
        // Other operations may or may not have happened, as if they had not been answered.
        const rest = history.map((each) => (found.part.includes(each) && each !== left ? each : forget(each)))
        expect(bruteForce(rest)).toBe(true)
      }
    }),
    { seed: 4, numRuns: 5_000 },
  )
})

function forget(operation: Operation): Operation {
  return operation.type === "cas" ? { ...operation, done: null, returned: null } : { ...operation, returned: null }
}

/**
 * Generates a linearizable history: each operation takes effect one time unit after the previous one and overlaps with
 * others.
 */
function realHistory(count: number, clientCount: number, keys: number): readonly Operation[] {
  const random = new Random(7)
  const store = new Map<string, string>()
  const around = () => (clientCount / 2) * random.next()

  return Array.from({ length: count }, (_, i): Operation => {
    const key = `k${random.below(keys)}`
    const value = `v${i}`
    const isLost = i % 97 === 0
    const times = { invoked: clientCount + i - around(), returned: isLost ? null : clientCount + i + around() }
    const base = { client: `c${i % clientCount}`, key, ...times }
    const before = store.get(key) ?? null
    const dice = random.next()
    if (dice < 0.5) return { ...base, type: "read", result: before }
    if (isLost && random.chance(0.5)) return { ...base, type: "write", value } // this write has no effect

    const expected = dice < 0.9 ? before : "other"
    if (expected === before) store.set(key, value)
    if (dice < 0.8) return { ...base, type: "write", value }
    return { ...base, type: "cas", expected, value, done: isLost ? null : expected === before }
  })
}

test.each([
  [5_000, 20, 10],
  [5_000, 20, 1],
  [3_000, 5, 3],
])("%i operations by %i clients on %i keys", (count, clientCount, keys) => {
  const history = realHistory(count, clientCount, keys)

  expect(checkLinearizable(history).linearizable).toBe(true)

  const answered = history.filter((each) => each.type === "read" && each.returned !== null)
  const victim = answered[answered.length >> 1]
  const old = history.find(({ type, key }) => type === "write" && key === victim?.key)

  for (const result of ["never written", old?.type === "write" ? old.value : ""]) {
    const wrong = history.map((each) => (each === victim && each.type === "read" ? { ...each, result } : each))
    const found = checkLinearizable(wrong)
    expect(found.linearizable).toBe(false)

    if (found.linearizable) continue

    expect(found.part).toContainEqual({ ...victim, result })
    expect(found.part.length).toBeLessThan(4) // a few operations out of thousands, so the report stays readable
  }
})

test("a search that takes too long is inconclusive and does not count as a pass", () => {
  // A valid order would be a path that uses each of these edges once. There is no such path, but there are many long
  // dead ends.
  const names = ["0", "1", "2", "3", "4", "5", "6", "7"]
  const pairs = names.flatMap((from) => names.filter((to) => to !== from).map((to) => [from, to] as const))
  const changes = [[null, "0"] as const, ...pairs, ["1", "0"] as const, ["1", "0"] as const]
  const history = changes.map(([expected, value]) => by({ type: "cas", expected, value, done: true }, 0, 9))
  const verdict = checkLinearizable(history, 5_000)

  expect(verdict).toMatchObject({ linearizable: null, key: "x" })
})

test("the explanation includes a diagram and a description of the operations", () => {
  const writes = ["1", "2"].map((value, i) => by({ type: "write", value }, 2 * i, 2 * i + 1))
  const history = [...writes, by({ type: "read", result: "2" }, 4, 5), by({ type: "read", result: "1" }, 6, 8)]
  const found = checkLinearizable(history)
  if (found.linearizable) throw new Error("a stale read was accepted")

  expect(found.key).toBe("x")
  expect(found.part).toEqual([history[2], history[3]])
  expect(found.explanation).toMatch(
    /\[1*-+.*\]\n.*\[2*-+.*\]\n\n1\. c.* reads x: 2; invoked at 4, returned at 5\n2\. .*: 1; invoked at 6/,
  )
})
