/** The messages between a suite's process and its parent. */
import { randomUUID } from "node:crypto"
import { writeSync } from "node:fs"
import { createInterface, type Interface } from "node:readline"
import { hasCode } from "../../lib/files.ts"
import type { TestInfo, Failure, RunSettings, SerializedRun } from "../suite/protocol.ts"
import { setUsedTime } from "../suite/keep-alive.ts"
import type { CodeSource } from "../compile/code-source.ts"
import { isSandboxed } from "../sandbox/is-sandboxed.ts"

/** What a suite's process is asked to do: load a project, or run a test. */
export type WorkerTask = { readonly load: RunSettings } | { readonly run: string }

/**
 * A message from the parent to the suite's process: a task, a bundled Raft that the process has requested, or the time
 * that the process has used, in milliseconds.
 */
export type SuiteRequest = WorkerTask | { readonly bundled: number; readonly text: string } | { readonly used: number }

/**
 * A message from the suite's process to the parent. The first is the list of tests. After that, each task gets a reply,
 * which follows whatever the test has printed.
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
  /** Asks the parent to bundle a Raft. The reply has the same number. */
  | { readonly bundleRequest: number; readonly source: CodeSource; readonly entry: string }
  | {
      readonly ran: string
      readonly failure: Failure | undefined
      readonly remark: string | undefined
      /** The probes that ran in the test: see `../coverage/`. */
      readonly probes: readonly number[]
      readonly recorded: SerializedRun | undefined
      readonly ms: number
      /** How many calls of `console.log` and the like were not forwarded. */
      readonly leftOut: number
      /** Whether everything that the test started in the process has finished. */
      readonly clean: boolean
      /** Whether any code in this process was interrupted, which may explain later failures. */
      readonly interrupted: boolean
    }

export type TestReport = Extract<SuiteReport, { ran: string }>

/** The first byte of a report. Anything before it is output from the project. */
const reportStart = "\0"

/**
 * A random text that is included in every report. The project can write to standard output too, but it cannot forge a
 * report without knowing this text.
 */
const secret = randomUUID()
const write = writeSync // a test may temporarily replace the original
const stdoutDescriptor = 1

/** Sends a report to the parent. The first one is sent before any project is loaded. */
export function report(message: SuiteReport): void {
  // Avoid Buffer, because buffers share a memory pool that a project could read.
  const bytes = new TextEncoder().encode(`${reportStart}${secret}${JSON.stringify(message)}\n`)

  let written = 0
  while (written < bytes.length) {
    try {
      written += write(stdoutDescriptor, bytes, written)
    } catch (error) {
      if (!hasCode(error, ["EAGAIN"])) throw error // the pipe is full: the parent has not read all of the output yet
    }
  }

  bytes.fill(0) // so that the secret does not stay in memory
}

const maxReportLength = 64 * 2 ** 20

/**
 * Separates reports from a suite process's other output.
 * @returns a function that takes the next chunk of output and returns false if a report is too long
 */
export function reportReader(
  onPrinted: (text: string) => void,
  onReport: (report: SuiteReport) => void,
): (text: string) => boolean {
  let unread = ""
  /** The child's `secret`. It is taken from the first report, which is sent before any project is loaded. */
  let childSecret: string | undefined

  const readReport = (line: string): void => {
    const report = line.slice(line.lastIndexOf(reportStart) + 1) // the project may have printed the same byte before it
    childSecret ??= report.slice(0, secret.length)
    if (report.startsWith(childSecret)) onReport(JSON.parse(report.slice(secret.length)) as SuiteReport)
  }

  const drain = (): void => {
    for (;;) {
      const start = unread.indexOf(reportStart)
      const printed = start === -1 ? unread : unread.slice(0, start)
      if (printed !== "") onPrinted(printed)
      unread = unread.slice(printed.length)

      const end = unread.indexOf("\n")
      if (end === -1) return

      const line = unread.slice(0, end)
      unread = unread.slice(end + 1)
      readReport(line)
    }
  }

  return (text) => {
    // Searching from the start for each chunk of a long report would take minutes.
    const isInsideReport = unread !== "" && !text.includes("\n")
    unread += text
    if (!isInsideReport) drain()
    return unread.length < maxReportLength
  }
}

/** The callbacks that wait for bundled Rafts. A request's number is its index in this list. */
const bundleCallbacks: ((text: string) => void)[] = []
let handle: (task: WorkerTask) => void = () => undefined
let input: Interface | undefined

/** Reads the parent's requests. When the parent exits, so does this process, along with every process it started. */
function readRequests(): void {
  input ??= createInterface(process.stdin)
    .on("line", (line) => {
      const request = JSON.parse(line) as SuiteRequest
      if ("bundled" in request) bundleCallbacks[request.bundled]?.(request.text)
      else if ("used" in request) setUsedTime(request.used)
      else handle(request)
    })
    .on("close", () => {
      // In the sandbox, exit by SIGALRM. A project can close the input itself, and the parent would take a SIGKILL for
      // a fault of the machine, and not of the project.
      if (isSandboxed) process.kill(process.pid, "SIGALRM")
      // A negative id means the whole process group: see `detached` in `suite-process.ts`.
      process.kill(process.platform === "win32" ? process.pid : -process.pid, "SIGKILL")
    })
}

export function listen(onTask: typeof handle): void {
  handle = onTask
  readRequests()
}

/** Asks the parent to bundle a Raft and send back the code, since a process in the sandbox cannot start a bundler. */
export async function bundledByParent(source: CodeSource, entry: string): Promise<string> {
  readRequests()
  const busy = setInterval(() => undefined, 60_000) // keeps `isIdle` false until the reply arrives
  try {
    return await new Promise((resolve) => {
      bundleCallbacks.push(resolve)
      report({ bundleRequest: bundleCallbacks.length - 1, source, entry })
    })
  } finally {
    clearInterval(busy)
  }
}
