/**
 * Provided: the tests of power failures. A server makes a promise whenever it votes or acknowledges something, and must
 * keep it however soon afterwards it loses power. So each scenario is repeated many times, and in each run the power
 * fails after another write, fsync, message or reply.
 */
import { isDeepStrictEqual } from "node:util"
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest"
import type { RaftNode, ServerId } from "../../../../../../projects/03-planning/contract.ts"
import { timeout } from "../test-cluster.ts"
import { MemoryCluster, type AnyCluster, type ClusterOptions, type Disks, type Restart } from "./memory-cluster.ts"
import type { AnyMessage, AnyReplica, AnyTimeout, ServerCode } from "./memory-server.ts"
import { scenarios, type Scenario } from "./scenarios.ts"

type StartCluster = (options: ClusterOptions) => AnyCluster

/** Declares the tests for one way to put a server together. */
export function testPowerFailures<R extends AnyReplica, T extends AnyTimeout, M extends AnyMessage>(
  code: ServerCode<R, T, M>,
): void {
  const start: StartCluster = (options) => {
    vi.clearAllTimers() // whatever the previous cluster has left
    return new MemoryCluster(code, options)
  }

  // An engine may schedule its turns with `setTimeout`, for which thousands of turns should not have to wait.
  beforeAll(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }))
  afterAll(() => void vi.useRealTimers())

  describe.for(scenarios)("$name", (scenario) => {
    const runs: Run[] = []

    beforeAll(async () => {
      const undisturbed = await runWithFailureAfter(0, scenario, start)
      expect(undisturbed.acknowledged, "the writes that are acknowledged").toEqual(scenario.keys)

      runs.push(undisturbed)
      for (let action = 1; action <= undisturbed.actions; action++) {
        runs.push(await runWithFailureAfter(action, scenario, start))
      }
    }, timeout)

    test("a server comes back with what it saved last", { timeout }, () => {
      for (const { when, restarts } of runs) {
        for (const restart of restarts) expectRestored(restart, when)
      }
    })

    test("no term and no vote is forgotten", { timeout }, () => {
      for (const { when, restarts } of runs) {
        for (const restart of restarts) expectVotesKept(restart, when)
      }
    })

    test("any majority still has every acknowledged write", { timeout }, async () => {
      for (const run of runs) {
        const { servers, majorities } = scenario
        for (const majority of majorities) await expectWritesKept(run, start({ servers, disks: run.disks }), majority)
      }
    })
  })
}

interface Run {
  /** When the power failed, for the message of a failed test. */
  readonly when: string
  /** How many things the servers did to their disks, each other and the client. */
  readonly actions: number
  /** The keys whose writes were acknowledged. */
  readonly acknowledged: readonly string[]
  readonly restarts: readonly Restart[]
  /** What is on the disks when all servers have lost power at the end. */
  readonly disks: Disks
}

/** In a file, its last character takes two bytes. */
const value = "café"

/** @param failingAction  counted from 1, so 0 means never */
async function runWithFailureAfter(failingAction: number, scenario: Scenario, start: StartCluster): Promise<Run> {
  let actions = 0
  let when = "In this run, the scenario is undisturbed."
  const doesPowerFail = (id: ServerId, after: string): boolean => {
    actions++
    if (actions !== failingAction) return false

    when = `In run ${actions}, ${id} loses power just after it has ${after}.`
    return true
  }

  try {
    const cluster = start({ servers: scenario.servers, doesPowerFail })
    const acknowledged: string[] = []
    await scenario.play(cluster, async (key) => {
      const reply = await cluster.command("SET", key, value)
      if (reply?.type === "simple") acknowledged.push(key)
    })

    for (const id of scenario.servers) cluster.restart(id)
    return { when, actions, acknowledged, restarts: cluster.restarts, disks: cluster.powerOff() }
  } catch (cause) {
    throw new Error(`${when} The scenario ends with an error.`, { cause })
  }
}

const persistentState = ({ currentTerm, votedFor, log }: RaftNode) => ({ currentTerm, votedFor, log })

/** A save that the power failure has interrupted may count or not, but it must not count in part. */
function expectRestored({ node, saved, saving }: Restart, when: string): void {
  const restored = persistentState(node)
  if (saving && isDeepStrictEqual(restored, persistentState(saving))) return

  expect(restored, `${when}\n${node.id} restarts with another state than it has saved`).toEqual(persistentState(saved))
}

/** Figure 2: `currentTerm` and `votedFor` are "updated on stable storage before responding to RPCs". */
function expectVotesKept({ node, sent }: Restart, when: string): void {
  for (const { type, from, to, term, voteGranted } of sent) {
    if (node.currentTerm > term) continue

    const what = `${when}\n${from} sends ${type} to ${to} in term ${term}, and restarts with another`
    expect(node.currentTerm, `${what} currentTerm`).toBe(term)
    if (type === "RequestVote") expect(node.votedFor, `${what} votedFor`).toBe(from)
    if (type === "RequestVoteResponse" && voteGranted) expect(node.votedFor, `${what} votedFor`).toBe(to)
  }
}

async function expectWritesKept(run: Run, restarted: AnyCluster, majority: readonly ServerId[]): Promise<void> {
  restarted.connect(...majority)

  for (const key of run.acknowledged) {
    const what = `${run.when}\nSET ${key} is acknowledged, and later all servers lose power.\n`
    const read = `With ${majority.join(" and ")} restarted, GET ${key}`
    expect(await restarted.command("GET", key), what + read).toEqual({ type: "bulk", value })
  }

  restarted.powerOff()
}
