/** Answers the requests of the lab's page: to replay some actions, to search for a violation, or to run a test. */
import * as z from "zod"
import type { CodeOwner } from "../course/whose.ts"
import { loadRuleChecker } from "../raft/loader/loader.ts"
import type { BrokenRule } from "../raft/invariants/rule-checker.ts"
import type { Program } from "../raft/program/index.ts"
import { loadLabRaft, loadProgram, type LabRaft } from "../raft/scenes/load-raft.ts"
import type { LocatedFunctions } from "../raft/scenes/locate-functions.ts"
import { parseActions } from "../raft/scenes/notation.ts"
import type { ReplayResponse } from "../raft/scenes/replay.ts"
import { programInScenes, serverCount, type Scene } from "../raft/scenes/scene.ts"
import { checkTestRun } from "./test-replay.ts"
import type { TestRun } from "./test-run.ts"

export interface Lab {
  readonly scene: Scene
  /** The Raft to run the scene on. Default: the one specified by the scene. */
  readonly raft?: string
  /** The `--on` option: whether the earlier projects are the student's or the reference solutions. */
  readonly on?: CodeOwner | undefined
  /**
   * The Raft behind `--program`, which only the command line can give. A scene or a request can select this Raft, but
   * can never name a command to run.
   */
  readonly program?: Program
  /** Runs the test that the lab was started with. `previous` is its run before the last save. */
  readonly test?: (previous?: TestRun) => Promise<TestRun>
}

const labRequest = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("replay"), raft: z.string(), servers: serverCount, actions: z.string() }),
  z.object({ kind: z.literal("search"), raft: z.string(), servers: serverCount, seed: z.int().min(0) }),
  z.object({ kind: z.literal("test") }),
])

export type LabRequest = z.infer<typeof labRequest>

export interface ReplayAnswer extends ReplayResponse, Pick<LabRaft, "label" | "fallbacks"> {
  readonly functions: LocatedFunctions
  /** How often the student has saved. It tells the page whether two answers are about the same code. */
  readonly saves: number
}

export interface TestAnswer {
  readonly run: TestRun
  /** For each of the run's steps, the rule that it breaks. */
  readonly brokenRules: readonly (BrokenRule | null)[]
}

export const isPath = (subject: string): boolean => /[./\\]/.test(subject)

export function labBackend({ raft: startedWith, on, program, test }: Lab) {
  const rafts = new Map<string, Promise<LabRaft>>()
  let testAnswer: Promise<TestAnswer> | undefined
  let lastRun: TestRun | undefined
  let saves = 0

  function load(name: string): Promise<LabRaft> {
    if (isPath(name) && name !== startedWith) throw new Error(`to run ${name}, start the lab with --subject ${name}`)

    const loaded = rafts.get(name) ?? (name === programInScenes ? loadProgram(program) : loadLabRaft(name, on))
    rafts.set(name, loaded)
    return loaded
  }

  async function runTest(): Promise<TestAnswer> {
    if (!test) throw new Error("to see a test, start the lab with its id, as in npx workshop lab 6a.1")

    const run = await test(lastRun)
    lastRun = run
    return { run, brokenRules: checkTestRun(run, await loadRuleChecker()) }
  }

  async function handle(body: unknown): Promise<unknown> {
    const { data: request, error } = labRequest.safeParse(body)
    if (error) throw new Error(`invalid request: ${z.prettifyError(error)}`)

    if (request.kind === "test") {
      testAnswer ??= runTest()
      return await testAnswer
    }

    const { label, fallbacks, replay, locate, search } = await load(request.raft)
    if (request.kind === "search") return search(request.servers, request.seed)

    const response = replay({ servers: request.servers, actions: parseActions(request.actions) })
    const functions = locate(response.stepRecords.flatMap(({ because }) => because))
    return { ...response, label, fallbacks, functions, saves } satisfies ReplayAnswer
  }

  function onSave(): void {
    saves++
    rafts.clear()
    testAnswer = undefined
  }

  return { handle, onSave }
}
