/**
 * Registers a function that cleans up, for example by stopping a server. These functions run in reverse order of
 * registration.
 */
export type After = (undo: () => unknown) => void

/** By the shell's convention, 128 plus the signal's number. */
const exitCodes = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const

/** The clean-up function for each active call to `withCleanUp`. Calls can be nested. */
const running: (() => Promise<void>)[] = []
let interrupted = false

/** Whether the process was told to exit. If so, its servers are expected to exit as well. */
export function isInterrupted(): boolean {
  return interrupted
}

/** Runs `work`, then runs its clean-up steps in reverse order, even after an error or Ctrl-C. */
export async function withCleanUp<T>(work: (after: After) => Promise<T>): Promise<T> {
  const steps: (() => unknown)[] = []
  let undoing: Promise<void> | undefined
  const undo = (): Promise<void> => (undoing ??= undoAll(steps))

  if (running.length === 0) switchSignalHandlers("on")
  running.push(undo)

  try {
    return await work((step) => {
      steps.push(step)
      if (undoing) void undoAll(steps) // registered during clean-up, so undo it immediately
    })
  } finally {
    await undo()

    // The clean-up may have caused an error in `work`. That error is not reported because the process is about to exit.
    if (interrupted) await new Promise(() => undefined)

    running.splice(running.indexOf(undo), 1)
    if (running.length === 0) switchSignalHandlers("off")
  }
}

function switchSignalHandlers(how: "on" | "off"): void {
  for (const signal of ["SIGHUP", "SIGINT", "SIGTERM"] as const) process[how](signal, cleanUpAndExit)
}

function cleanUpAndExit(signal: keyof typeof exitCodes): void {
  interrupted = true
  void (async () => {
    for (const undo of running.toReversed()) await undo()
    process.exit(exitCodes[signal])
  })()
}

async function undoAll(steps: (() => unknown)[]): Promise<void> {
  for (let undo = steps.pop(); undo; undo = steps.pop()) {
    try {
      await undo()
    } catch (error) {
      console.error(`could not clean up: ${String(error)}`)
    }
  }
}
