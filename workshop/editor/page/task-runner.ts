/** Gives tasks to a web worker (`worker/worker.ts`), and replaces the worker if it has to be stopped. */
import { SilenceAlarm } from "../../test-runner/process/browser/silence-alarm.ts"
import type { Progress, Task, TaskResults, WorkerReport, WorkerRequest } from "../protocol.ts"
import { data } from "./data.ts"
import type { Work } from "./work.ts"

/** How long a worker may be blocked. A search is not blocked, because it prints its progress. */
const maxSilenceMs = 30_000

const adviceForOurFaults =
  "This is not a mistake in your code, and your work is not affected. Check your connection, and reload the page."

interface PendingTask {
  readonly onProgress: (progress: Progress) => void
  readonly resolve: (result: unknown) => void
  readonly reject: (error: Error) => void
}

export class TaskRunner {
  readonly #work: Work
  readonly #pending = new Map<number, PendingTask>()
  #running: { readonly worker: Worker; readonly alarm: SilenceAlarm } | undefined
  #lastId = 0

  constructor(work: Work) {
    this.#work = work
  }

  /**
   * Runs a task on the student's files as they are now.
   * @throws Error with a message for the student
   */
  async run<T extends Task>(task: T, onProgress: PendingTask["onProgress"] = () => undefined) {
    const id = ++this.#lastId
    this.#running ??= this.#start()
    this.#running.worker.postMessage({ id, task, files: this.#work.allFiles } satisfies WorkerRequest)

    try {
      const result = await new Promise((resolve, reject) => this.#pending.set(id, { onProgress, resolve, reject }))
      return result as TaskResults[T["kind"]]
    } finally {
      this.#pending.delete(id)
    }
  }

  get isBusy(): boolean {
    return this.#pending.size > 0
  }

  /** Terminates the worker. Its tasks fail with this message, and the next task gets a new worker. */
  stop(message: string): void {
    this.#running?.worker.terminate()
    this.#running?.alarm.cancel()
    this.#running = undefined

    for (const { reject } of this.#pending.values()) reject(new Error(message))
    this.#pending.clear()
  }

  #start() {
    const alarm = new SilenceAlarm(maxSilenceMs, () => {
      this.stop("Undecided: the run was stopped, because it took too long on this device.")
    })

    const worker = new Worker(`${data.workerFolder}/worker.js`, { type: "module" })
    worker.onerror = () => this.stop(`The editor could not load a part of itself. ${adviceForOurFaults}`)
    worker.onmessage = ({ data: report }: MessageEvent<WorkerReport>) => {
      alarm.restart(maxSilenceMs)
      this.#receive(report)
    }

    alarm.restart(Infinity) // a slow download is no reason to give up
    return { worker, alarm }
  }

  #receive(report: WorkerReport): void {
    if (report.kind === "heartbeat") return
    const task = this.#pending.get(report.id)

    switch (report.kind) {
      case "progress":
        task?.onProgress(report.progress)
        return
      case "done":
        for (const [path, text] of Object.entries(report.saved)) {
          if (path.startsWith(".workshop/")) this.#work.write(path, text)
        }
        task?.resolve(report.result)
        return
      case "failed":
        if (report.isExpected) task?.reject(new Error(report.message))
        else this.stop(`The editor has failed: ${report.message}. ${adviceForOurFaults}`)
    }
  }
}
