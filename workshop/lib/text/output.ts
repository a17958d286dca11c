/** Prints lines and progress to the terminal. */
import { dim } from "./style.ts"

export function print(text: string): void {
  process.stdout.write(text + "\n")
}

/**
 * In milliseconds: how often a progress line is redrawn on a terminal, and how often a new one is written elsewhere.
 */
const redrawInterval = 100
const logInterval = 15_000

const clearLine = "\r\x1b[K"

/**
 * A progress line that is updated in place. Without a terminal, it goes to standard error, and only if the work is
 * long.
 */
export function progressLine(): { show(text: () => string): void; clear(): void } {
  const { stdout, stderr } = process
  let lastShownAt = stdout.isTTY ? 0 : performance.now()

  return {
    show: (text) => {
      const now = performance.now()
      if (now - lastShownAt < (stdout.isTTY ? redrawInterval : logInterval)) return

      lastShownAt = now
      if (stdout.isTTY) stdout.write(clearLine + dim(text()))
      else stderr.write(`${text()}\n`)
    },
    clear: () => {
      if (stdout.isTTY) stdout.write(clearLine)
    },
  }
}
