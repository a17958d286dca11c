/** Where a command prints, and how it is interrupted. */
export { default as colours } from "picocolors"

export interface OutputStream {
  /** Whether a person is watching, so that a line can be redrawn. */
  readonly isTTY?: boolean
  readonly columns?: number
  readonly rows?: number
  write(text: string): unknown
}

export const stdout = (): OutputStream => process.stdout
export const stderr = (): OutputStream => process.stderr

/** The exit code after each signal. By the shell's convention, it is 128 plus the signal's number. */
const exitCodes = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const

/**
 * After Ctrl-C or a similar signal, waits for `cleanUp` and then exits.
 * @returns a function that stops listening for the signals
 */
export function beforeInterrupt(cleanUp: () => Promise<void>): () => void {
  const signals = ["SIGHUP", "SIGINT", "SIGTERM"] as const
  const onSignal = (signal: keyof typeof exitCodes): void => {
    void cleanUp().then(() => process.exit(exitCodes[signal]))
  }

  for (const signal of signals) process.on(signal, onSignal)
  return () => {
    for (const signal of signals) process.off(signal, onSignal)
  }
}
