/** The messages between a suite's process and its parent. */
import { createInterface, type Interface } from "node:readline"
import { memoize } from "../../lib/memoize.ts"
import type { TestInfo, Failure, RunSettings, SerializedRun } from "../suite/protocol.ts"
import { setUsedTime } from "../suite/keep-alive.ts"
import { isSandboxed } from "../sandbox/is-sandboxed.ts"
import { sendReport } from "./report-stream.ts"

/** What a suite's process is asked to do: load a project, or run a test. */
export type WorkerTask = { readonly load: RunSettings } | { readonly run: string }

/**
 * A message from the parent to the suite's process: a task, a bundled Raft that the process has requested, or the time
 * that the process has used, in milliseconds.
 */
export type SuiteRequest = WorkerTask | { readonly bundled: string; readonly text: string } | { readonly used: number }

/**
 * A message from the suite's process to the parent. The first is the list of tests. After that, each task gets a reply,
 * which follows whatever the test has printed. `node/untrusted-reports.ts` says which of them a sandbox may send.
 */
export type SuiteReport =
  | { readonly tests: readonly TestInfo[] }
  | { readonly loaded: true }
  | { readonly printed: string }
  /** The process waits for a debugger at this address. */
  | { readonly inspector: string }
  /** A heartbeat, with the time limit of the call that is running, if it has one. */
  | { readonly callLimit: number | null }
  /** The workshop's own code failed before any project was loaded. */
  | { readonly fault: string }
  /** Asks the parent for the Raft with this name. A process may ask for each Raft only once. */
  | { readonly bundleRequest: string }
  | {
      readonly ran: string
      readonly failure?: Failure | undefined
      readonly remark?: string | undefined
      /** The probes that ran in the test: see `../coverage/`. */
      readonly probes: readonly number[]
      readonly recorded?: SerializedRun | undefined
      readonly ms: number
      /** How many calls of `console.log` and the like were not forwarded. */
      readonly leftOut: number
      /** Whether everything that the test started in the process has finished. */
      readonly clean: boolean
      /** Whether any code in this process was interrupted, which may explain later failures. */
      readonly interrupted: boolean
    }

export type TestReport = Extract<SuiteReport, { ran: string }>

export const report: (message: SuiteReport) => void = sendReport

/** The callbacks that wait for bundled Rafts, by the Raft's name. */
const bundleCallbacks = new Map<string, (text: string) => void>()
let handle: (task: WorkerTask) => void = () => undefined
let input: Interface | undefined

/** Reads the parent's requests. When the parent exits, so does this process, along with every process it started. */
function readRequests(): void {
  input ??= createInterface(process.stdin)
    .on("line", (line) => {
      const request = JSON.parse(line) as SuiteRequest
      if ("bundled" in request) bundleCallbacks.get(request.bundled)?.(request.text)
      else if ("used" in request) setUsedTime(request.used)
      else handle(request)
    })
    .on("close", () => {
      // In the sandbox, exit by SIGALRM. A project can close the input itself, and the parent would take a SIGKILL for
      // a fault of the machine, and not of the project.
      if (isSandboxed) process.kill(process.pid, "SIGALRM")
      // A negative id means the whole process group: see `detached` in `suite-process.ts`.
      else process.kill(process.platform === "win32" ? process.pid : -process.pid, "SIGKILL")
    })
}

export function listen(onTask: typeof handle): void {
  handle = onTask
  readRequests()
}

/** Asks the parent to bundle a Raft and send back the code, since a process in the sandbox cannot start a bundler. */
export const bundledByParent = memoize(async (name: string): Promise<string> => {
  readRequests()
  const busy = setInterval(() => undefined, 60_000) // keeps `isIdle` false until the reply arrives
  try {
    return await new Promise((resolve) => {
      bundleCallbacks.set(name, resolve)
      report({ bundleRequest: name })
    })
  } finally {
    clearInterval(busy)
  }
})
