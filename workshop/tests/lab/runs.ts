/** Makes runs for the tests of the lab. Actions such as `t1` are explained in `workshop/raft/scenes/notation.ts`. */
import { readFileSync } from "node:fs"
import { expect } from "vitest"
import * as z from "zod"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import { pick, random } from "../../../projects/08-testing/given/random.ts"
import { nextAction, type SchedulerOptions } from "../../lab/free-play/scheduler.ts"
import { findBug } from "../../raft/loader/changed-rafts.ts"
import { loadMutantRaft, loadRuleChecker, loadTesting } from "../../raft/loader/loader.ts"
import { parseActions } from "../../raft/scenes/notation.ts"
import { hasProject11 } from "../../raft/requests/reads.ts"
import { statesFromRecords, type ClusterState } from "../../raft/scenes/replay.ts"
import { SceneReplayer } from "../../raft/scenes/replayer.ts"
import { toSceneAction, type SceneAction } from "../../raft/scenes/scene-action.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"

const testing = await loadTesting(referenceSource)
const checker = await loadRuleChecker()

/** A run that a test extends, as the reader and the scheduler do in the lab. */
export class Run {
  readonly #replayer: SceneReplayer
  readonly #servers: number
  #actions: readonly SceneAction[] = []

  constructor(raft: Raft, servers: number) {
    this.#replayer = new SceneReplayer(testing, raft, checker)
    this.#servers = servers
  }

  get states(): readonly ClusterState[] {
    const { initial, stepRecords } = this.#replayer.respond({ servers: this.#servers, actions: this.#actions })
    return statesFromRecords(initial, stepRecords, this.#actions)
  }

  act(actions: string | readonly SceneAction[]): this {
    this.#actions = [...this.#actions, ...(typeof actions === "string" ? parseActions(actions) : actions)]
    return this
  }

  /** Lets the scheduler act until the cluster is idle. */
  play(badNetwork?: SchedulerOptions["random"]): this {
    const since = this.#actions.length
    while (this.#actions.length < since + 1_000) {
      const action = nextAction(this.states, { since, random: badNetwork })
      if (!action) return this
      this.act([action])
    }
    throw new Error("the cluster never becomes idle")
  }
}

/** Chooses actions as the fuzzer does. A leader with project 11 also gets reads and an operator's requests. */
export function randomActions(
  replayer: SceneReplayer,
  { servers, seed, length }: { servers: number; seed: number; length: number },
): readonly SceneAction[] {
  const next = random(seed)
  let actions: readonly SceneAction[] = []

  while (actions.length < length) {
    replayer.play(servers, actions)
    const world = replayer.world(actions.length)
    const leaders = world.nodes.filter((node) => node.role === "leader" && hasProject11(node))

    const action: SceneAction =
      leaders.length > 0 && next() < 0.15
        ? { type: pick(["members", "compact", "read"] as const, next), server: pick(leaders, next).id }
        : toSceneAction(testing.suggest(world, next), world)
    actions = [...actions, action]
  }
  return actions
}

/** A counterexample from `workshop search` for each unsafe planted bug of projects 4 to 7 that it finds. */
export const counterexamples = z
  .record(z.string(), z.object({ servers: z.number(), actions: z.string() }))
  .parse(JSON.parse(readFileSync(new URL("counterexamples.json", import.meta.url), "utf8")))

export async function loadBug(id: string): Promise<Raft> {
  const { stage, bug } = findBug(id)
  return await loadMutantRaft(stage, bug)
}

export function counterexampleOn(raft: Raft, id: string): readonly ClusterState[] {
  const { servers, actions } = counterexamples[id] ?? expect.fail(`no counterexample for ${id}`)
  return new Run(raft, servers).act(actions).states
}
