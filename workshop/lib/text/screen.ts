import { print } from "./output.ts"

// ANSI escape sequences.
const clearAll = "\x1b[2J"
const home = "\x1b[H"
const clearLine = "\x1b[2K"
const clearBelow = "\x1b[J"
const noWrapping = "\x1b[?7l"
const wrapping = "\x1b[?7h"

/** A screen that is redrawn in place. If the output is not a terminal, each picture is printed below the last one. */
export class Screen {
  readonly isTerminal = process.stdout.isTTY === true
  #shown: string | undefined

  /** In lines. */
  get height(): number {
    return this.isTerminal ? process.stdout.rows || 24 : Infinity
  }

  /** Shows up to `height` lines. A line that is too long is cut off, so that the others keep their places. */
  draw(lines: readonly string[]): void {
    if (!this.isTerminal) {
      print(`${lines.join("\n")}\n`)
      return
    }

    const rows = lines.slice(0, this.height).map((line) => clearLine + line)
    const picture = `${home}${noWrapping}${rows.join("\r\n")}${wrapping}${clearBelow}`

    // A picture that stays the same is not drawn again, so that its text can be selected.
    if (picture !== this.#shown) process.stdout.write(this.#shown === undefined ? clearAll + picture : picture)
    this.#shown = picture
  }

  /** Leaves the last picture where it is, and moves below it. */
  close(): void {
    if (this.#shown !== undefined) print("")
  }
}
