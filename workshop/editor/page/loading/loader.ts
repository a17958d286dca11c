/**
 * Loads all parts of the editor, the most urgent first, and keeps them in memory. After that, nothing depends on the
 * network or on the browser's cache. docs/contributing/design.md#the-editor says why this is not a service worker.
 */
import { describeProblem } from "../../download-problems.ts"
import type { WorkerFile } from "../../build/editor-files.ts"
import type { WorkerTools } from "../../protocol.ts"
import { data } from "../data.ts"
import { download } from "./download.ts"

const retryDelayMs = 2_000

/** How much a page counts for in the progress, in bytes. A frame does not say how much of it has arrived. */
const pageSize = 200_000

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((a, b) => a + b, 0)
const totalSize = sum(Object.values(data.sizes)) + data.framedPages.length * pageSize

export class Loader {
  /** The URL of the worker's script, and what its tasks need. It is rejected only if the browser lacks WebAssembly. */
  readonly worker: Promise<{ readonly script: string; readonly tools: WorkerTools }>
  /** The URL of the type checker's script. */
  readonly typeChecker: Promise<string>
  /** What the latest attempt has run into, until something arrives again. */
  problem: string | undefined
  hasWorker = false

  /** How many bytes of each part have arrived. */
  readonly #arrived = new Map<string, number>()
  readonly #onChange: () => void

  constructor(onChange: () => void) {
    this.#onChange = onChange
    this.worker = this.#loadWorker()
    this.typeChecker = Promise.allSettled([this.worker]).then(() => this.#loadScript("types-worker.js"))
  }

  get percent(): number {
    return Math.min(100, Math.floor((100 * sum(this.#arrived.values())) / totalSize))
  }

  /** Calls `attempt` until it succeeds, and then counts the page as loaded. */
  async loadPage<T>(path: string, attempt: (number: number) => Promise<T>): Promise<T> {
    const page = await this.#retry(attempt)
    this.#record(path, data.framedPages.includes(path) ? pageSize : 0)
    return page
  }

  async #loadWorker(): Loader["worker"] {
    const script = await this.#loadScript("worker.js")
    const suites = await this.#loadScript("suites.js")
    const esbuild = await this.#loadFile("esbuild.wasm")
    this.hasWorker = true

    const compiler = await WebAssembly.compile(await esbuild.arrayBuffer())
    return { script, tools: { compiler, suites } }
  }

  async #loadScript(name: WorkerFile): Promise<string> {
    return URL.createObjectURL(await this.#loadFile(name))
  }

  async #loadFile(name: WorkerFile): Promise<Blob> {
    const file = await this.#retry(() => download(name, (bytes) => this.#record(name, bytes)))
    this.#record(name, data.sizes[name] ?? 0) // a host may have minified it
    return file
  }

  async #retry<T>(attempt: (number: number) => Promise<T>): Promise<T> {
    for (let number = 1; ; number++) {
      try {
        return await attempt(number)
      } catch (error) {
        this.problem = describeProblem(error)
        this.#onChange()
        await new Promise((resolve) => setTimeout(resolve, retryDelayMs))
      }
    }
  }

  #record(part: string, bytes: number): void {
    const { percent, problem } = this
    this.#arrived.set(part, bytes)
    this.problem = undefined

    if (this.percent !== percent || problem !== undefined) this.#onChange()
  }
}
