/** Runs in a suite's web worker: loads a project and runs tests, as `suite-worker.ts` asks. */
import type { SuiteReport } from "../../run/messages.ts"
import { forwardConsole, loadTask, runTask } from "../../run/worker-tasks.ts"
import { listenToProbes } from "../../suite/call-trace.ts"
import { tests } from "../../suite/test.ts"
import { startHeartbeats } from "../../suite/watchdog.ts"
import { writeFile } from "./files.ts"
import type { SuiteWorkerRequest } from "./suite-worker.ts"

/** The project can replace the global function, so this keeps the original. */
const report: (message: SuiteReport) => void = postMessage.bind(globalThis)

export function serve(): void {
  // An error that the project throws in a callback must not look like a fault of the worker. A test reports it.
  addEventListener("error", (event) => event.preventDefault())
  addEventListener("unhandledrejection", (event) => event.preventDefault())

  forwardConsole((printed) => report({ printed }))
  listenToProbes()
  startHeartbeats((callLimit) => report({ callLimit }))

  addEventListener("message", ({ data }: MessageEvent<SuiteWorkerRequest>) => void handle(data).then(report))
  report({ tests: tests.map(({ info }) => info) })
}

async function handle({ task, files }: SuiteWorkerRequest): Promise<SuiteReport> {
  for (const [path, text] of files) writeFile(path, text)

  if ("load" in task) return await loadTask(task.load)
  return { ...(await runTask(task.run)), clean: false }
}
