import { format } from "node:util"
import { same } from "../suite/assert.ts"
import { interrupted } from "../suite/time-limit.ts"
import { checks } from "../suite/check.ts"
import { CheckFailure } from "../suite/failure.ts"
import { loadFor, loadProject } from "../suite/load-project.ts"
import type { Failure } from "../suite/protocol.ts"
import { keepAlive, watchFromOutside } from "../suite/watchdog.ts"
import { lockDown } from "./cage/lockdown.ts"
import { isCaged, listen, mustFail, report, type Report, type Task } from "./messages.ts"

/** The maximum number of `console` calls forwarded per check. Printing is slow and could make a loop look infinite. */
const maxPrinted = 10

/** The main function of a suite's process. The parent decides what runs next, since this process may die. */
export function serve(): void {
  // Errors that the project throws between checks do not end the run. During a check, the check itself handles them.
  process.on("uncaughtException", () => undefined)
  process.on("unhandledRejection", () => undefined)
  process.exit = (code) => {
    throw new Error(`process.exit unexpectedly called with "${code}"`) // the same message as Vitest's
  }
  let printed = 0
  for (const method of ["log", "info", "debug", "warn", "error"] as const)
    console[method] = (...args: unknown[]) => {
      if (printed++ < maxPrinted) report({ printed: format(...args) })
    }
  watchFromOutside((callLimit) => {
    report({ callLimit })
  })
  listen((request) => {
    printed = 0
    void answer(request).then(report)
  })
  report({ checks: checks.map(({ info }) => info) })
}

async function answer(request: Task): Promise<Report> {
  if ("load" in request) {
    try {
      if (isCaged) lockDown(process.cwd())
    } catch (error) {
      return { fault: `the cage cannot be locked on Node ${process.version}: ${String(error)}` }
    }
    keepAlive() // our own setup must not count against the project's time limit
    await loadProject(request.load)
    return { loaded: true }
  }
  const start = performance.now()
  const failure = await run(request.run)
  const ms = performance.now() - start
  const clean = !process.getActiveResourcesInfo().includes("Timeout") && !interrupted.ever
  return { ran: request.run, failure, ms, clean, interrupted: interrupted.ever }
}

async function run(id: string): Promise<Failure | undefined> {
  try {
    if (id === mustFail.id) {
      await loadFor(id)
      same([{ is: ["what"] }], [{ is: ["something else"] }], "a check that must fail")
    }
    await checks.find(({ info }) => info.id === id)?.run(() => undefined)
    return undefined
  } catch (error) {
    if (error instanceof CheckFailure) return { kind: "broken", summary: "", ...textsIn(error.failure) }
    return {
      kind: "harness",
      summary: error instanceof Error ? (error.stack ?? error.message) : String(error),
    }
  }
}

/** Copies only strings, which JSON always preserves. If the failure were lost, the check would count as passed. */
const textsIn = (failure: Failure): Partial<Failure> =>
  Object.fromEntries(Object.entries(failure).filter(([, value]) => typeof value === "string"))
