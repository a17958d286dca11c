// Provided. Blocking access to other programs' input and output. pipe.ts builds on it.

import { readSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { StringDecoder } from "node:string_decoder"
import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from "node:worker_threads"

/** A program and its arguments, or a line for the system's shell. */
export type Command = readonly string[] | string

/** Whether a program's standard error is shown with ours. */
export type Stderr = "inherit" | "ignore"

/** Why a program is no longer running: it could not be started, it exited, or it was killed after a timeout. */
export type Ending =
  | { readonly kind: "missing"; readonly reason: string }
  | { readonly kind: "exited"; readonly how: string }
  | { readonly kind: "stuck"; readonly seconds: number }

export type ThreadRequest = { readonly program: number } & (
  | {
      readonly type: "start"
      readonly command: Command
      readonly cwd: string
      readonly stderr: Stderr
      readonly relay: boolean
    }
  | { readonly type: "read"; readonly write: string }
  | { readonly type: "stop"; readonly grace: number }
)

export interface ThreadResponses {
  /** The file descriptors of the program's input and output, or `null` if the thread has to pass the text on. */
  readonly start: readonly [number, number] | null
  readonly read: string | null
  readonly stop: Ending
}

/** Numbers that both threads see. Each is an array of one element, since `Atomics` works only on arrays. */
export interface SharedCounters {
  /** The number of the last request that was answered. */
  readonly answered: Int32Array
  /** The program that is being timed, or 0 for none. */
  readonly timedProgram: Int32Array
  /** That program's time limit, in milliseconds. */
  readonly timeLimit: Int32Array
  /** How often a time limit has been set. When this changes, the thread starts measuring anew. */
  readonly clockResets: Int32Array
}

/** A running program, whose input and output can be used synchronously. */
export interface Subprocess {
  /** Writes `text`, and waits for any output. Returns `null` once the program has ended. */
  exchange(text: string): string | null
  /**
   * Sets a time limit: the program is killed unless this is called again within `seconds` of processor time. `null`
   * removes the limit.
   */
  allow(seconds: number | null): void
  /**
   * Ends the program's input, and waits until it has exited. After `grace` ms, it is killed with all that it started.
   */
  stop(grace: number): Ending
}

/** How long a program may take to exit after its input has ended, in milliseconds. */
export const exitGrace = 1000

const sharedNumber = (): Int32Array => new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
const buffer = Buffer.alloc(64 * 1024)

/**
 * Starts programs. Calls to them block, because `step` is synchronous, so a second thread has to own the programs and
 * watch the clock. On Windows, Node has no file descriptors for pipes, and that thread also does the reading and
 * writing.
 */
export class SubprocessLauncher {
  readonly #thread: Worker
  readonly #port: MessagePort
  readonly #shared: SharedCounters = {
    answered: sharedNumber(),
    timedProgram: sharedNumber(),
    timeLimit: sharedNumber(),
    clockResets: sharedNumber(),
  }
  readonly #relay: boolean
  readonly #open = new Map<number, Subprocess>()
  #requests = 0

  /**
   * @param folder  the folder of this file, which a bundled copy does not know
   * @param relay   whether to go through the thread on every system, so that tests cover what Windows does
   */
  constructor(folder: string, relay = false) {
    const { port1, port2 } = new MessageChannel()
    const workerData = { port: port2, ...this.#shared }
    this.#port = port1
    this.#relay = relay

    this.#thread = new Worker(join(folder, "thread.js"), { execArgv: [], workerData, transferList: [port2] })
    this.#thread.unref()
    process.on("exit", this.close)
  }

  /** Starts a program. It does not outlive this process. */
  open(command: Command, cwd: string, stderr: Stderr = "inherit"): Subprocess {
    const program = this.#requests + 1
    const files = this.#request({ type: "start", program, command, cwd, stderr, relay: this.#relay })
    const exchange = files
      ? exchangeDirectly(...files)
      : (write: string) => this.#request({ type: "read", program, write })

    let ending: Ending | undefined
    const subprocess: Subprocess = {
      exchange: (text) => (ending ? null : exchange(text)),
      allow: (seconds) => this.#setClock(program, seconds),
      stop: (grace) => {
        this.#open.delete(program)
        ending ??= this.#request({ type: "stop", program, grace })
        return ending
      },
    }

    this.#open.set(program, subprocess)
    return subprocess
  }

  /** Stops every program, and ends the thread. */
  readonly close = (): void => {
    process.off("exit", this.close)
    for (const subprocess of this.#open.values()) subprocess.stop(exitGrace)
    void this.#thread.terminate()
  }

  #setClock(program: number, seconds: number | null): void {
    const { timedProgram, timeLimit, clockResets } = this.#shared

    // If another program is still being timed, its caller was interrupted in the middle of a call.
    const previous = Atomics.exchange(timedProgram, 0, 0)
    if (previous !== program) this.#open.get(previous)?.stop(0)

    Atomics.store(timeLimit, 0, 1000 * (seconds ?? 0))
    Atomics.add(clockResets, 0, 1)
    if (seconds !== null) Atomics.store(timedProgram, 0, program)
  }

  /** Sends a request to the thread, and blocks until it is answered. */
  #request<R extends ThreadRequest>(request: R): ThreadResponses[R["type"]] {
    const number = ++this.#requests
    this.#port.postMessage([number, request])

    for (;;) {
      const answered = Atomics.load(this.#shared.answered, 0)
      const message = receiveMessageOnPort(this.#port)?.message as
        [number, ThreadResponses[R["type"]] | Error] | undefined
      if (!message) {
        Atomics.wait(this.#shared.answered, 0, answered)
        continue
      }

      const [requestNumber, response] = message
      if (response instanceof Error) throw response
      if (requestNumber === number) return response // other answers are for callers that were interrupted
    }
  }
}

/** Uses a program's file descriptors, which is several times faster than going through the thread. */
function exchangeDirectly(input: number, output: number): Subprocess["exchange"] {
  const decoder = new StringDecoder()
  return (text) => {
    try {
      if (text !== "") writeFileSync(input, text)
    } catch {
      // The program has ended, but may have written something before that.
    }
    const size = readSync(output, buffer)
    return size === 0 ? null : decoder.write(buffer.subarray(0, size))
  }
}
