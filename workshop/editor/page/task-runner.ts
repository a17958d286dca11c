/** Gives tasks to a web worker (`worker/worker.ts`), and replaces the worker if it has to be stopped. */
import { SilenceAlarm } from "../../test-runner/process/browser/silence-alarm.ts"
import { messageOf } from "../../web/page/common.ts"
import type { Progress, Task, TaskResults, Texts, WorkerReport, WorkerRequest } from "../protocol.ts"
import type { Loader } from "./loading/loader.ts"
import type { Work } from "./work.ts"

/** How long a worker may be blocked. A search is not blocked, because it prints its progress. */
const maxSilenceMs = 30_000

const describeOurFault = (cause: string): string =>
  `The editor has failed: ${cause}. This is not a mistake in your code, and your work is not affected.`

interface PendingTask {
  readonly onProgress: (progress: Progress) => void
  readonly resolve: (result: unknown) => void
  readonly reject: (error: Error) => void
}

export class TaskRunner {
  /** If this is set, tasks run on these changed files instead of the present ones. */
  pinnedCode: Texts | undefined

  readonly #work: Work
  readonly #loader: Loader
  readonly #pending = new Map<number, PendingTask>()
  #running: { readonly worker: Worker; readonly alarm: SilenceAlarm } | undefined
  #lastId = 0

  constructor(work: Work, loader: Loader) {
    this.#work = work
    this.#loader = loader
  }

  /**
   * Runs a task on the student's files as they are now. It waits for the worker's download, if necessary.
   * @throws Error with a message for the student
   */
  async run<T extends Task>(task: T, onProgress: PendingTask["onProgress"] = () => undefined) {
    const id = ++this.#lastId
    const files = { ...this.#work.stateFiles, ...(this.pinnedCode ?? this.#work.changedFiles) }
    this.#send({ id, task, files }).catch((error: unknown) => this.stop(describeOurFault(messageOf(error))))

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

  async #send(request: Omit<WorkerRequest, "tools">): Promise<void> {
    const { script, tools } = await this.#loader.worker
    if (!this.#pending.has(request.id)) return // it was stopped during the download

    this.#running ??= this.#start(script)
    this.#running.worker.postMessage({ ...request, tools } satisfies WorkerRequest)
  }

  #start(script: string) {
    const alarm = new SilenceAlarm(maxSilenceMs, () => {
      this.stop("Undecided: the run was stopped, because it took too long on this device.")
    })

    const worker = new Worker(script, { type: "module" })
    worker.onerror = ({ message }) => this.stop(describeOurFault(message || "its worker does not start"))
    worker.onmessage = ({ data: report }: MessageEvent<WorkerReport>) => {
      alarm.restart(maxSilenceMs)
      this.#receive(report)
    }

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
        else this.stop(describeOurFault(report.message))
    }
  }
}
