/** Runs in a suite's web worker: loads a project and runs tests, as `suite-worker.ts` asks. */
import type { SuiteReport } from "../messages.ts"
import { forwardConsole, loadTask, runTask } from "../worker-tasks.ts"
import { listenToProbes } from "../../suite/call-trace.ts"
import { tests } from "../../suite/test.ts"
import { startHeartbeats } from "../../suite/keep-alive.ts"
import { printAllWithLog, withPrintLimit } from "../../../lib/host/browser/console.ts"
import { writeFile } from "../../../lib/host/browser/files.ts"
import type { SuiteWorkerRequest } from "./suite-worker.ts"

/** The project can replace the global function, so this keeps the original. */
const report: (message: SuiteReport) => void = postMessage.bind(globalThis)

/** Each task gets a limit of its own. */
const createPrinter = () => withPrintLimit((printed) => report({ printed }))
let print = createPrinter()

export function serve(): void {
  // An error that the project throws in a callback must not look like a fault of the worker. A test reports it.
  addEventListener("error", (event) => event.preventDefault())
  addEventListener("unhandledrejection", (event) => event.preventDefault())

  forwardConsole((text) => print(() => text))
  printAllWithLog()
  listenToProbes()
  startHeartbeats((callLimit) => report({ callLimit }))

  addEventListener("message", ({ data }: MessageEvent<SuiteWorkerRequest>) => void handle(data).then(report))
  report({ tests: tests.map(({ info }) => info) })
}

async function handle({ task, files }: SuiteWorkerRequest): Promise<SuiteReport> {
  print = createPrinter()
  for (const [path, text] of files) writeFile(path, text)

  if ("load" in task) return await loadTask(task.load)
  return { ...(await runTask(task.run)), clean: false }
}
