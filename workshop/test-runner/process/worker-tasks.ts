/** The two tasks of a suite's process: to load a project, and to run a test. They are the same in a web worker. */
import { format } from "#host/values"
import type { Location } from "../../lib/location.ts"
import { assertEqual } from "../suite/assert.ts"
import { probesThatRan } from "../suite/call-trace.ts"
import { running } from "../suite/calls.ts"
import { toTestFailure } from "../suite/failure.ts"
import { loadProject, withBuildFor } from "../suite/load-project.ts"
import { mustFail, type CallTrace, type Failure, type RunSettings } from "../suite/protocol.ts"
import { isRecording, serializeRun } from "../suite/runs.ts"
import { tests } from "../suite/test.ts"
import { interrupted } from "../suite/time-limit.ts"
import { keepAlive } from "../suite/keep-alive.ts"
import type { SuiteReport, TestReport } from "./messages.ts"

/**
 * The maximum number of `console` calls forwarded per test, unless it is the only one. Printing is slow and could make
 * a loop look infinite.
 */
const maxPrinted = 100

/** The `console` calls during the current task, and how many of them may be forwarded. */
const printed = { count: 0, limit: maxPrinted }

/** From now on, passes what the project prints to `forward`. */
export function forwardConsole(forward: (text: string) => void): void {
  for (const method of ["log", "info", "debug", "warn", "error"] as const) {
    console[method] = (...args: unknown[]) => {
      if (running.isMuted) return
      printed.count++
      if (printed.count <= printed.limit) forward(format(...args))
    }
  }
}

export async function loadTask(settings: RunSettings): Promise<SuiteReport> {
  printed.count = 0
  printed.limit = settings.inFull ? Infinity : maxPrinted

  keepAlive() // the suite's own setup must not count against the project's time limit
  await loadProject(settings)
  return { loaded: true }
}

/**
 * Describing a failure can itself throw, for example if a timeout has left a library half initialized. The test must
 * still get a result, since the parent would wait for it forever.
 */
const indescribable: Failure = { kind: "harness", summary: "the test failed, and the suite could not describe why" }

export async function runTask(id: string): Promise<Omit<TestReport, "clean">> {
  printed.count = 0

  const start = performance.now()
  const failure = await run(id).catch(() => indescribable)
  const ms = performance.now() - start

  return {
    ran: id,
    failure,
    remark: running.test.remark,
    probes: numbersIn(probesThatRan()),
    recorded: isRecording() ? serializeRun(failure) : undefined,
    ms,
    leftOut: Math.max(0, printed.count - printed.limit),
    interrupted: interrupted.ever,
  }
}

async function run(id: string): Promise<Failure | undefined> {
  try {
    // The grader's test for tampering: this comparison throws, unless the project has disabled `assertEqual`.
    if (id === mustFail.id) {
      await withBuildFor(id, () =>
        assertEqual([{ is: ["what"] }], [{ is: ["something else"] }], "a test that must fail"),
      )
    }

    const test = tests.find(({ info }) => info.id === id)
    if (!test && id !== mustFail.id) throw new Error(`there is no test ${id}`)
    await test?.run()
    return undefined
  } catch (error) {
    const failure: Failure = {
      kind: "wrong-result",
      summary: "",
      ...plainPartsOf(toTestFailure(error, undefined).failure),
    }
    const hasPrintedMuch = Math.min(printed.count, printed.limit) >= 10 * maxPrinted
    if (failure.kind !== "cpu-timeout" || !hasPrintedMuch) return failure
    return { ...failure, summary: `${failure.summary} (It printed ${printed.count} times, which also takes time.)` }
  }
}

/**
 * Copies the fields of a failure as plain strings and numbers, so that it can always be sent as JSON. The project may
 * have put other values there, and if the failure were lost, the test would count as passed.
 */
function plainPartsOf(failure: Failure): Partial<Failure> {
  const {
    project,
    linesBelowId,
    rules,
    callTrace,
    faultyParts,
    isCutShort,
    isGenerated,
    isMissedBug,
    hasRun,
    location,
    thrownAt,
    ...texts
  } = failure
  const parts: [string, unknown][] = Object.entries(texts).filter(([, text]) => typeof text === "string")
  if (typeof project === "number") parts.push(["project", project])
  if (typeof linesBelowId === "number") parts.push(["linesBelowId", linesBelowId])
  if (Array.isArray(rules)) parts.push(["rules", numbersIn(rules)])
  if (isCutShort === true) parts.push(["isCutShort", true])
  if (isGenerated === true) parts.push(["isGenerated", true])
  if (isMissedBug === true) parts.push(["isMissedBug", true])
  if (hasRun === true) parts.push(["hasRun", true])
  if (location) parts.push(["location", plainLocation(location)])
  if (thrownAt) parts.push(["thrownAt", plainLocation(thrownAt)])
  if (faultyParts) parts.push(["faultyParts", textsIn(faultyParts)])
  if (callTrace) parts.push(["callTrace", plainCallTrace(callTrace)])
  return Object.fromEntries(parts)
}

function plainCallTrace({ called, events, acted, probes }: CallTrace): CallTrace {
  return { called: textsIn(called), events: textsIn(events), acted: textsIn(acted), probes: numbersIn(probes) }
}

function plainLocation({ file, line }: Location): Location {
  if (typeof file !== "string") return { file: "" }
  return typeof line === "number" ? { file, line } : { file }
}

/**
 * The most names that a report has in each list. A student's code may put any number of names in `because`, but a
 * report must stay small.
 */
const maxNames = 200

function textsIn(list: unknown): readonly string[] {
  const items: readonly unknown[] = Array.isArray(list) ? Array.from(list) : []
  return items.filter((item) => typeof item === "string").slice(0, maxNames)
}

function numbersIn(list: unknown): readonly number[] {
  const items: readonly unknown[] = Array.isArray(list) ? Array.from(list) : []
  return items.filter((item) => typeof item === "number").filter(Number.isInteger)
}
