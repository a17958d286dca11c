/** Takes what a student's code prints in a web worker, which would otherwise go to the browser's developer tools. */
import { format } from "./values.ts"

/** A terminal can take all that an endless loop or a search prints, but a page cannot. */
const maxCharacters = 20_000

/** Returns a function that passes texts on until there have been too many. Only then does it stop making them. */
export function withPrintLimit(forward: (text: string) => void): (makeText: () => string) => void {
  let characters = 0

  return (makeText) => {
    if (characters > maxCharacters) return

    const text = makeText().slice(0, maxCharacters)
    characters += text.length + 1
    forward(text)
    if (characters > maxCharacters) forward("The rest of what your code prints is left out.")
  }
}

/** Makes the console's other methods print with `console.log`, whatever that is by then. */
export function printAllWithLog(): void {
  for (const method of ["info", "debug", "warn", "error", "dir", "table", "trace"] as const) {
    console[method] = (...values: readonly unknown[]) => console.log(...values)
  }
}

export function captureConsole(forward: (text: string) => void): void {
  const print = withPrintLimit(forward)
  console.log = (...values: readonly unknown[]) => print(() => format(...values))
  printAllWithLog()
}
