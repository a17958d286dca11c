import { expect, test } from "vitest"
import type { RespValue } from "../../../projects/10-the-system/contract.ts"
import { withCleanUp } from "../../lib/clean-up.ts"
import { Load, type Connect } from "../../raft/cluster/load.ts"
import { checkPipeline } from "../../maintenance/soak/pipelines.ts"
import { planFaults, runSoak, type PlannedFault } from "../../maintenance/soak/run-soak.ts"
import { makeTree } from "../../lib/trees.ts"
import { messageOf } from "../../lib/text/style.ts"

/** Runs a load test on an in-process store. `reply` receives the correct result and may return a wrong one. */
async function judge(reply: (words: readonly string[], correct: string | null) => string | null): Promise<string> {
  const store = new Map<string, string>()
  const command = (...words: readonly string[]): Promise<RespValue> => {
    const [name = "", key = "", value = "", next = ""] = words
    const old = store.get(key) ?? null
    if (name === "SET") store.set(key, value)
    if (name === "INCR") store.set(key, String(Number(old ?? 0) + 1))
    if (name === "CAS" && old === value) store.set(key, next)
    const correct = name === "CAS" ? (old === value ? "1" : "0") : (store.get(key) ?? null)
    const text = reply(words, correct)
    if (text === null) return Promise.resolve({ type: "null" })
    return Promise.resolve({ type: name === "GET" || name === "SET" ? "bulk" : "integer", value: text })
  }

  const connect: Connect = () => ({ command, close: () => Promise.resolve() })
  return await withCleanUp(async (after) => {
    const load = new Load(after, { connect, addresses: [], pause: 0 })
    await load.progress(200)
    return await load.checkDuring(Promise.resolve()).then(() => "all is well", messageOf)
  })
}

test("a load test detects lost and duplicate writes, and stale reads", async () => {
  expect(await judge((_, correct) => correct)).toBe("all is well")

  const isTotal = ([name, key]: readonly string[]) => name === "GET" && key === "total"
  expect(await judge((words, correct) => (isTotal(words) ? "1" : correct))).toContain("some INCRs were lost")
  expect(await judge((words, correct) => (isTotal(words) ? "999" : correct))).toContain("some were applied twice")
  expect(await judge(([name], correct) => (name === "INCR" ? "1" : correct))).toContain("two INCRs returned 1")
  expect(await judge(([name], correct) => (name === "GET" ? null : correct))).toContain("are not linearizable")
})

test("a pipeline's replies must fit the order of its commands", () => {
  const check = (lines: string, replies: readonly string[]) => () =>
    checkPipeline(
      lines.split("; ").map((line) => line.split(" ")),
      replies.map((reply) => `${reply.replace(/^\d$/, "$$1\r\n$&")}\r\n`),
    )

  expect(check("INCR k; GET k; DEL k; GET k", [":1", "1", ":1", "$-1"])()).toBe(4)
  expect(check("INCR k; GET k; INCR k; GET k", ["-TRYAGAIN x", "$-1", "-UNKNOWN x", "1"])()).toBe(1)
  expect(check("INCR k; GET k; DEL k", [":1", "$-1", ":1"])).toThrow("command 2 on a connection")
  expect(check("GET k; INCR k", ["1", ":1"])).toThrow("command 1 on a connection")
  expect(check("GET total; GET total", ["7", "6"])).toThrow("command 2 on a connection")
})

test("a seed determines the list of faults", () => {
  const faults = planFaults(7, 11, 10)
  expect(faults).toEqual(planFaults(7, 11, 10))
  expect(faults).not.toEqual(planFaults(8, 11, 10))

  const of10 = planFaults(7, 10, 10).map(({ kind }) => kind)
  expect(of10.filter((kind) => ["lost folder", "members", "transfer"].includes(kind))).toEqual([])
})

async function soak(seed: number, bug: string | undefined, faults: readonly PlannedFault[]): Promise<string> {
  const story: string[] = []
  const { violation } = await runSoak({ project: 11, seed, bug, faults, folder: makeTree("soak") }, (line) =>
    story.push(line),
  )
  return violation ? [violation.message, ...story].join("\n") : "all is well"
}

const long = { timeout: 1_200_000 }

test("three servers lose no data during five kinds of faults in quick succession", long, async () => {
  const onLeader = ["kill", "cut off", "full disk", "transfer"] as const
  const onFollower = ["lost folder"] as const

  const faults = [...onLeader, ...onFollower].map((kind, i): PlannedFault => {
    return { kind, on: [i < onLeader.length ? 0 : 1], after: 20, lasts: 400 }
  })

  const seed = 3 // with a secret, and with leases for reads

  expect(await soak(seed, undefined, faults)).toBe("all is well")
})

test("a planted bug is found", long, async () => {
  const faults = [{ kind: "missing files", on: [1], after: 0, lasts: 0 }] as const
  expect(await soak(0, "lost-folder-votes", faults)).toContain("but another server with this id started")
})
