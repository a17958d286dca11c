/** Prints lines and progress to the terminal. */
import { stderr, stdout } from "#host/terminal"
import { clip, columns, dim } from "./style.ts"

export function print(text: string): void {
  stdout().write(text + "\n")
}

/**
 * In milliseconds: how often a progress line is redrawn on a terminal, and how often a new one is written elsewhere.
 */
const redrawInterval = 100
const logInterval = 15_000

const clearLine = "\r\x1b[K"

/**
 * A progress line that is updated in place. Without a terminal, it goes to standard error, and only if the work is
 * long. It always begins with "… ", so that whoever reads a log can tell it from the results, which do not depend on
 * how fast the machine is.
 */
export function progressLine(): { show(text: () => string): void; clear(): void } {
  let lastShownAt = stdout().isTTY ? 0 : performance.now()

  return {
    show: (text) => {
      const now = performance.now()
      if (now - lastShownAt < (stdout().isTTY ? redrawInterval : logInterval)) return

      lastShownAt = now
      const line = `… ${text()}`
      if (stdout().isTTY) stdout().write(clearLine + dim(clip(line, columns() - 1)))
      else stderr().write(`${line}\n`)
    },
    clear: () => {
      if (stdout().isTTY) stdout().write(clearLine)
    },
  }
}

/** Shows a line such as `building, 3 s` until `work` has ended, for work that cannot say how far it has got. */
export async function withElapsedTime<T>(activity: string, work: Promise<T>): Promise<T> {
  const progress = progressLine()
  const start = performance.now()
  const formatProgress = (): string => `${activity}, ${Math.round((performance.now() - start) / 1000)} s`
  const timer = setInterval(() => progress.show(formatProgress), redrawInterval)

  try {
    return await work
  } finally {
    clearInterval(timer)
    progress.clear()
  }
}
