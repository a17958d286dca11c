/** Sends requests to a process of esbuild's, and recovers if it dies. */
import type * as esbuild from "esbuild"
import { unreadableFilesError } from "../only-resolved-imports.ts"

/** esbuild's library. It starts a process at the first request, and again after `stop`. */
export type Esbuild = Pick<typeof esbuild, "build" | "transform" | "stop">

export type BundlerRequest<T> = (esbuild: Esbuild) => Promise<T>

export class BundlerProcess {
  readonly #load: () => Promise<Esbuild>
  /** The latest call of `stop`. */
  #lastStop = Promise.resolve()

  /** @param load  must return the same library each time */
  constructor(load: () => Promise<Esbuild>) {
    this.#load = load
  }

  /**
   * Sends a request to the bundler. If the bundler dies, a new one tries once more, because something else may have
   * killed it, such as a system that is short of memory. The code must not get the blame for that.
   */
  async retryIfKilled<T>(request: BundlerRequest<T>): Promise<T> {
    const library = await this.#load()

    // A request that went to a bundler that is being replaced would fail, and then stop the new one as well. esbuild
    // never answers the requests that are pending at a stop.
    const stopBefore = this.#lastStop
    await stopBefore

    try {
      return await request(library)
    } catch (error) {
      if (!hasDied(error)) throw error

      // Other requests have failed too. If one of them has already replaced the bundler, the new one must go on.
      await (this.#lastStop === stopBefore ? this.stop() : this.#lastStop)
      return await request(library)
    }
  }

  /**
   * If the bundler dies twice, or the result is `null` (a limit was exceeded), the request fails as a build does for a
   * syntax error, and the next one gets a new bundler.
   */
  async withCrashRecovery<T>(request: BundlerRequest<T | null>): Promise<T> {
    const result = await this.retryIfKilled(request).catch(nullIfDied)
    if (result !== null) return result

    await this.stop()
    throw unreadableFilesError()
  }

  /** Stops the process. The next request starts a new one. */
  stop(): Promise<void> {
    this.#lastStop = this.#load().then((library) => library.stop())
    return this.#lastStop
  }
}

/** The bundler for code that we trust. It is loaded late, since most processes that import this bundle nothing. */
export const ordinaryBundler = new BundlerProcess(async () => (await import("esbuild")).default)

/** Whether an error says that esbuild's process has died. */
const hasDied = (error: unknown): boolean => error instanceof Error && error.message.startsWith("The service")

function nullIfDied(error: unknown): null {
  if (hasDied(error)) return null
  throw error
}
