import { dim } from "./style.ts"

export function print(text: string): void {
  process.stdout.write(text + "\n")
}

/** The maximum number of lines to show per run, so that a `console.log` in a loop does not bury the result. */
const maxLines = 80

/** Prints output from the student's code, labelled with the id of the running check. */
export function outputPrinter(): (text: string, check: string) => void {
  let current = ""
  let shown = 0
  return (text, check) => {
    if (shown > maxLines) return
    const lines = text.replace(/\n$/, "").split("\n").slice(0, 10)
    if (check !== current) print(dim(`│ printed in ${check}:`))
    current = check
    shown += lines.length
    for (const line of lines) print(dim(`│   ${line.slice(0, 300)}`))
    if (shown > maxLines)
      print(dim("│ … further output from your code is not shown; use --check to run a single check"))
  }
}

/** In milliseconds: how often a progress line is redrawn on a terminal, and how often a new one is written elsewhere. */
const [redrawInterval, logInterval] = [100, 15_000]

/** A progress line that is updated in place. Without a terminal, it goes to standard error, and only if the work is long. */
export function progressLine(): { show(text: () => string): void; clear(): void } {
  const { stdout, stderr } = process
  let last = stdout.isTTY ? 0 : performance.now()
  return {
    show: (text) => {
      const now = performance.now()
      if (now - last < (stdout.isTTY ? redrawInterval : logInterval)) return
      last = now
      if (stdout.isTTY) stdout.write(`\r\x1b[K${dim(text())}`)
      else stderr.write(`${text()}\n`)
    },
    clear: () => {
      if (stdout.isTTY) stdout.write("\r\x1b[K")
    },
  }
}
