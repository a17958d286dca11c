/** Pins what the clients of a load test say about a store that gives wrong answers. */
import { expect, test } from "vitest"
import type { RespValue } from "../../../../projects/10-the-system/contract.ts"
import { withCleanUp } from "../../../lib/clean-up.ts"
import { LoadGenerator, type Connect } from "../../../raft/cluster/load-generator.ts"
import { ClusterViolation } from "../../../raft/cluster/violation.ts"
import { refusalOf } from "../../helpers/refusal.ts"

/** Runs SET, INCR, CAS or GET on a store, and returns the result that the load test expects. */
function execute(store: Map<string, string>, words: readonly string[]): string | null {
  const [name = "", key = "", value = "", next = ""] = words
  const old = store.get(key) ?? null

  if (name === "CAS") {
    if (old !== value) return "0"
    store.set(key, next)
    return "1"
  }

  if (name === "SET") store.set(key, value)
  if (name === "INCR") store.set(key, String(Number(old ?? 0) + 1))
  return store.get(key) ?? null
}

/** Gets a command and its correct result, and may return a wrong one. */
type Reply = (words: readonly string[], correct: string | null) => string | null

/** Runs a load test on an in-process store. */
async function runLoad(reply: Reply): Promise<void> {
  const store = new Map<string, string>()

  const command = (...words: readonly string[]): Promise<RespValue> => {
    const [name] = words
    const text = reply(words, execute(store, words))
    if (text === null) return Promise.resolve({ type: "null" })
    return Promise.resolve({ type: name === "GET" || name === "SET" ? "bulk" : "integer", value: text })
  }

  const connect: Connect = () => ({ command, close: () => Promise.resolve() })
  await withCleanUp(async (after) => {
    const load = new LoadGenerator(after, { connect, addresses: [], pause: 0 })
    await load.progress(200)
    await load.checkDuring(Promise.resolve())
  })
}

test("a correct store raises no alarm", async () => {
  await expect(runLoad((_, correct) => correct)).resolves.toBeUndefined()
})

const isTotal = ([name, key]: readonly string[]) => name === "GET" && key === "total"

test.each<readonly [string, Reply]>([
  ["loses increments", (words, correct) => (isTotal(words) ? "1" : correct)],
  ["applies increments twice", (words, correct) => (isTotal(words) ? "999" : correct)],
  ["gives two increments the same result", ([name], correct) => (name === "INCR" ? "1" : correct)],
  ["serves stale reads", ([name], correct) => (name === "GET" ? null : correct)],
])("a store that %s", async (_, reply) => {
  const [summary = ""] = (await refusalOf(() => runLoad(reply), ClusterViolation)).split("\n")

  // The clients choose their commands at random, so the keys and the numbers differ from run to run.
  expect(summary.replace(/\b[a-z]?\d+/g, "N")).toMatchSnapshot()
})
