/**
 * Tests the linearizability checker: against brute force on small histories, and on large histories with one wrong
 * read.
 */
import fc from "fast-check"
import { expect, test } from "vitest"
import { Random } from "../../../lib/random.ts"
import { checkLinearizable, type Operation } from "../../../raft/linearizability/index.ts"

let clients = 0

/** Creates an operation on key `x`, each time with a new client. */
function operationOf<const Fields extends object>(fields: Fields) {
  clients++
  return { ...fields, client: `c${clients}`, key: "x" }
}

/** Decides whether a history is linearizable by trying every order. Unanswered operations may be left out. */
function bruteForce(history: readonly Operation[], state: string | null = null): boolean {
  if (history.every(({ returned }) => returned === null)) return true

  return history.some((operation) => {
    const canBeFirst = history.every(({ returned }) => returned === null || returned >= operation.invoked)
    if (!canBeFirst) return false

    const next = apply(state, operation)
    if (next === undefined) return false

    const rest = history.filter((other) => other !== operation)
    return bruteForce(rest, next)
  })
}

/** Returns the key's value after an operation, or `undefined` if the operation's result is impossible. */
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

/** Random times for an operation. It gets no reply if two random booleans are both true, which is one time in four. */
const times = fc
  .tuple(fc.nat(12), fc.nat(6), fc.boolean(), fc.boolean())
  .map(([invoked, duration, coin1, coin2]) => ({ invoked, returned: coin1 && coin2 ? null : invoked + duration }))

const operations: fc.Arbitrary<Operation> = fc
  .tuple(times, fc.constantFrom("read", "write", "cas"), values, fc.option(values), fc.boolean())
  .map(([time, type, value, other, done]): Operation => {
    if (type === "read") return operationOf({ type, result: other, ...time })
    if (type === "write") return operationOf({ type, value, ...time })
    return operationOf({ type: "cas", expected: other, value, done: time.returned === null ? null : done, ...time })
  })

test("the result matches a brute-force search, and the reported set of operations is minimal", () => {
  fc.assert(
    fc.property(fc.array(operations, { maxLength: 7 }), (history) => {
      const found = checkLinearizable(history)
      expect(found.linearizable).toBe(bruteForce(history))

      if (found.linearizable) return

      expect(bruteForce(found.counterexample)).toBe(false)

      for (const omitted of found.counterexample) {
        const kept = found.counterexample.filter((operation) => operation !== omitted)

        // Other operations may or may not have happened, as if they had not been answered.
        const rest = history.map((operation) => (kept.includes(operation) ? operation : withoutAnswer(operation)))
        expect(bruteForce(rest)).toBe(true)
      }
    }),
    { seed: 4, numRuns: 5_000 },
  )
})

function withoutAnswer(operation: Operation): Operation {
  return operation.type === "cas" ? { ...operation, done: null, returned: null } : { ...operation, returned: null }
}

/**
 * Generates a linearizable history: each operation takes effect one time unit after the previous one and overlaps with
 * others.
 */
function realHistory(count: number, clientCount: number, keys: number): readonly Operation[] {
  const random = new Random(7)
  const store = new Map<string, string>()
  const jitter = () => (clientCount / 2) * random.next()

  return Array.from({ length: count }, (_, i): Operation => {
    const key = `k${random.below(keys)}`
    const value = `v${i}`
    const isLost = i % 97 === 0
    const times = { invoked: clientCount + i - jitter(), returned: isLost ? null : clientCount + i + jitter() }
    const base = { client: `c${i % clientCount}`, key, ...times }
    const before = store.get(key) ?? null

    // 50% reads, 30% writes, 10% CAS that succeed, and 10% CAS that fail.
    const roll = random.next()
    if (roll < 0.5) return { ...base, type: "read", result: before }
    if (isLost && random.chance(0.5)) return { ...base, type: "write", value } // this write has no effect

    const expected = roll < 0.9 ? before : "other"
    if (expected === before) store.set(key, value)
    if (roll < 0.8) return { ...base, type: "write", value }
    return { ...base, type: "cas", expected, value, done: isLost ? null : expected === before }
  })
}

test.each([
  { count: 5_000, clientCount: 20, keys: 10 },
  { count: 5_000, clientCount: 20, keys: 1 },
  { count: 3_000, clientCount: 5, keys: 3 },
])("$count operations by $clientCount clients on $keys keys", ({ count, clientCount, keys }) => {
  const history = realHistory(count, clientCount, keys)

  expect(checkLinearizable(history).linearizable).toBe(true)

  const answered = history.filter((operation) => operation.type === "read" && operation.returned !== null)
  const victim = answered[Math.floor(answered.length / 2)]
  const firstWrite = history.find(({ type, key }) => type === "write" && key === victim?.key)
  const staleValue = firstWrite?.type === "write" ? firstWrite.value : ""

  for (const result of ["never written", staleValue]) {
    const wrong = history.map((operation) =>
      operation === victim && operation.type === "read" ? { ...operation, result } : operation,
    )
    const found = checkLinearizable(wrong)
    expect(found.linearizable).toBe(false)

    if (found.linearizable) continue

    expect(found.counterexample).toContainEqual({ ...victim, result })
    // Only a few operations out of thousands, so the report stays readable.
    expect(found.counterexample.length).toBeLessThan(4)
  }
})

test("a search that takes too long is inconclusive and does not count as a pass", () => {
  // Each compare-and-set is an edge from one value to another, and a valid order would be a path that uses every edge
  // once. There is no such path, but there are many long dead ends.
  const names = ["0", "1", "2", "3", "4", "5", "6", "7"]
  const pairs = names.flatMap((from) => names.filter((to) => to !== from).map((to) => [from, to] as const))
  const changes = [[null, "0"] as const, ...pairs, ["1", "0"] as const, ["1", "0"] as const]
  const history = changes.map(([expected, value]) =>
    operationOf({ type: "cas", expected, value, done: true, invoked: 0, returned: 9 }),
  )

  const searchLimit = 5_000
  const verdict = checkLinearizable(history, searchLimit)

  expect(verdict).toMatchObject({ linearizable: null, key: "x" })
})

test("the explanation includes a diagram and a description of the operations", () => {
  const history = [
    operationOf({ type: "write", value: "1", invoked: 0, returned: 1 }),
    operationOf({ type: "write", value: "2", invoked: 2, returned: 3 }),
    operationOf({ type: "read", result: "2", invoked: 4, returned: 5 }),
    operationOf({ type: "read", result: "1", invoked: 6, returned: 8 }),
  ]

  const found = checkLinearizable(history)
  if (found.linearizable) throw new Error("a stale read was accepted")

  expect(found.key).toBe("x")
  expect(found.counterexample).toEqual([history[2], history[3]])
  expect(found.explanation).toMatch(
    /\[1*-+.*\]\n.*\[2*-+.*\]\n\n1\. c.* reads x: 2; invoked at 4, returned at 5\n2\. .*: 1; invoked at 6/,
  )
})
