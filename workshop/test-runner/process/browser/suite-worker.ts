/** Controls a web worker in which a suite runs. `serve-suite.ts` is the worker's side. */
import type { SuiteReport, TestReport, WorkerTask } from "../messages.ts"
import { ProcessDied, type RunningSuite } from "../suite-host.ts"
import type { Failure, RunSettings, TestInfo } from "../../suite/protocol.ts"
import { readText } from "../../../lib/host/browser/files.ts"
import { SilenceAlarm } from "./silence-alarm.ts"

/** A task, with the bundles that it needs, by path. Each worker has a memory of its own. */
export interface SuiteWorkerRequest {
  readonly task: WorkerTask
  readonly files: ReadonlyMap<string, string>
}

/**
 * How long the worker may go without a heartbeat. Loops are stopped much earlier, by `loop-guards.ts`, so this is only
 * for code that is endless in another way. It is generous, since correct code must be able to pass on a slow device.
 */
const maxSilenceMs = 60_000

/** Without a CPU clock, nobody can tell slow code from a slow device. */
const unresponsive: Failure = {
  kind: "cpu-timeout",
  summary: "the test was stopped, because it took too long on this device",
  isCutShort: true,
}

export class SuiteWorker implements RunningSuite {
  readonly tests: Promise<readonly TestInfo[]>
  readonly isClean = false
  isFresh = true

  readonly #worker: Worker
  readonly #died: Promise<never>
  #die: (cause: Error) => void = () => undefined
  #onReport: (report: SuiteReport) => void = () => undefined
  /** What the project has printed while it was loading. It is passed on with the next test. */
  readonly #printedOnLoad: string[] = []

  /** @param script  the URL of the script that has all suites */
  constructor(script: string, project: number) {
    this.#died = new Promise((_, reject) => {
      this.#die = reject
    })
    this.#died.catch(() => undefined) // not an unhandled rejection: the next request reports it

    this.#worker = new Worker(script, { type: "module", name: String(project) })
    this.#worker.onmessage = ({ data }: MessageEvent<SuiteReport>) => this.#onReport(data)
    this.#worker.onerror = () => this.end(new Error("the tests could not be loaded"))

    this.tests = this.#nextReport((report) => ("tests" in report ? report.tests : undefined))
    this.tests.catch(() => undefined)
  }

  async load(settings: RunSettings): Promise<void> {
    await this.tests

    const builds = [settings, ...Object.values(settings.byTest)].filter((build) => "module" in build)
    const files = new Map(builds.map(({ module }) => [module, readText(module)]))
    await this.#ask({ task: { load: settings }, files }, (report) => {
      if ("printed" in report) this.#printedOnLoad.push(`${report.printed}\n`)
      return "loaded" in report ? true : undefined
    })
  }

  async run(id: string, onPrinted: (text: string) => void): Promise<TestReport> {
    this.isFresh = false
    for (const text of this.#printedOnLoad.splice(0)) onPrinted(text)

    return await this.#ask({ task: { run: id }, files: new Map() }, (report) => {
      if ("printed" in report) onPrinted(`${report.printed}\n`)
      return "ran" in report && report.ran === id ? report : undefined
    })
  }

  end(cause: Error = new ProcessDied(unresponsive)): void {
    this.#worker.terminate()
    this.#die(cause)
  }

  async #ask<T>(request: SuiteWorkerRequest, pick: (report: SuiteReport) => T | undefined): Promise<T> {
    const alarm = new SilenceAlarm(maxSilenceMs, () => this.end())

    this.#worker.postMessage(request)
    try {
      return await this.#nextReport((report) => {
        if ("callLimit" in report) alarm.restart(maxSilenceMs)
        return pick(report)
      })
    } finally {
      alarm.cancel()
    }
  }

  /** Waits until `pick` returns a value for an incoming report. */
  async #nextReport<T>(pick: (report: SuiteReport) => T | undefined): Promise<T> {
    const found = new Promise<T>((resolve) => {
      this.#onReport = (report) => {
        const picked = pick(report)
        if (picked !== undefined) resolve(picked)
      }
    })
    return await Promise.race([found, this.#died])
  }
}
