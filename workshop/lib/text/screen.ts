/** Draws a full screen of text in the terminal, for `workshop test --watch`. */
import { print } from "./output.ts"
import { defaultRows } from "./style.ts"

// ANSI escape sequences.
const clearAll = "\x1b[2J"
const home = "\x1b[H"
const clearLine = "\x1b[2K"
const clearBelow = "\x1b[J"
const noWrapping = "\x1b[?7l"
const wrapping = "\x1b[?7h"

/** A screen that is redrawn in place. If the output is not a terminal, each frame is printed below the last one. */
export class Screen {
  readonly isTerminal = process.stdout.isTTY === true
  #shown: string | undefined

  /** In lines. */
  get height(): number {
    return this.isTerminal ? process.stdout.rows || defaultRows : Infinity
  }

  /**
   * Shows a frame. If it has more than `height` lines, the terminal scrolls, and keeps the first ones above the screen.
   * A line that is too long is truncated, so that the others do not move.
   */
  draw(lines: readonly string[]): void {
    if (!this.isTerminal) {
      print(`${lines.join("\n")}\n`)
      return
    }

    const rows = lines.map((line) => clearLine + line)
    const frame = `${home}${noWrapping}${rows.join("\r\n")}${wrapping}${clearBelow}`

    // A frame that stays the same is not drawn again, so that its text can be selected.
    if (frame !== this.#shown) process.stdout.write(this.#shown === undefined ? clearAll + frame : frame)
    this.#shown = frame
  }

  /** Leaves the last frame where it is, and moves below it. */
  close(): void {
    if (this.#shown !== undefined) print("")
  }
}
