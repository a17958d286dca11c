// Provided. Exchanges lines with another program, for projects in other languages and for `--program`.

import { exitGrace, type Ending, type Subprocess } from "./subprocess.ts"

/**
 * Why a program gave no more replies. It is no longer running. `unasked` means that it wrote a line that no call had
 * asked for.
 */
export type Fault = Ending | { readonly kind: "unasked"; readonly line: string }

export interface Replies {
  /** One line for each line that was sent, unless there is a fault. */
  readonly lines: readonly string[]
  readonly fault?: Fault
  /** With a fault: the last `{"busy": …}` line, in which a slow program may say where it is. */
  readonly busy?: string
}

/** How long a program may take for one reply, in seconds of processor time: see `availableTime` in thread.js. */
export interface Limits {
  /**
   * The limit until the program has written its first line. It is longer, because the program may have to be compiled.
   */
  readonly start: number
  readonly reply: number
}

/**
 * The most characters that are sent in one write. A write must fit in the system's buffer, or each side could wait for
 * the other to read.
 */
const batchSize = 2_000

/** The longest line that is read, in characters. A program that never ends its line must not fill our memory. */
const longestLine = 100_000_000

export class Pipe {
  readonly #subprocess: Subprocess
  #unfinished = ""
  #hasWritten = false

  constructor(subprocess: Subprocess) {
    this.#subprocess = subprocess
  }

  /** Sends lines, and waits for one reply to each. */
  ask(calls: readonly string[], limits: Limits): Replies {
    const lines: string[] = []
    let sent = 0
    let busy = ""

    this.#subprocess.allow(this.#hasWritten ? limits.reply : limits.start)
    while (lines.length < calls.length) {
      const isAllAnswered = sent === lines.length
      const batch = isAllAnswered ? batchFrom(calls, sent) : []
      sent += batch.length
      const text = this.#subprocess.exchange(batch.length === 0 ? "" : `${batch.join("\n")}\n`)
      if (text === null) return { lines, fault: this.close(), busy }

      for (const line of this.#linesIn(text)) {
        const isBusyLine = line.startsWith('{"busy":')
        if (!isBusyLine && lines.length === sent) return { lines, fault: this.#reject(line) }

        if (!isBusyLine || !this.#hasWritten) this.#subprocess.allow(limits.reply)
        this.#hasWritten = true

        if (isBusyLine) busy = line
        else lines.push(line)
      }
    }

    this.#subprocess.allow(null)
    return { lines }
  }

  /** Ends the program's input, and waits until it has exited. After a second, it is killed with all that it started. */
  close(): Ending {
    return this.#subprocess.stop(exitGrace)
  }

  #reject(line: string): Fault {
    this.#subprocess.stop(0)
    return { kind: "unasked", line }
  }

  #linesIn(text: string): readonly string[] {
    const [first = "", ...rest] = text.split("\n")
    const lines = [this.#unfinished + first, ...rest]
    this.#unfinished = lines.pop() ?? ""
    return this.#unfinished.length > longestLine ? [this.#unfinished.slice(0, 200)] : lines
  }
}

/** The calls from position `from` on that fit in `batchSize`, but at least one. */
function batchFrom(calls: readonly string[], from: number): readonly string[] {
  let to = from + 1
  let size = calls[from]?.length ?? 0
  for (; to < calls.length; to++) {
    size += calls[to]?.length ?? 0
    if (size >= batchSize) break
  }
  return calls.slice(from, to)
}

/** What the program did, as in "it exited with code 3". */
export function describeFault(fault: Fault): string {
  switch (fault.kind) {
    case "missing":
      return `could not be started (${fault.reason})`
    case "exited":
      return `exited ${fault.how}`
    case "stuck":
      return `did not reply within ${fault.seconds} s of processor time`
    case "unasked":
      return `wrote more than one line: ${fault.line.slice(0, 200)}`
  }
}
