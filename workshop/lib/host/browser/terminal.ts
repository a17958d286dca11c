/** Where a command prints: the editor's output panel, which understands the same escape codes as a terminal. */
import type { OutputStream } from "../node/terminal.ts"

/** The editor's worker sets the width and `write` before each command. */
export const panel = { isTTY: true, columns: 80, rows: Infinity, write: (_text: string): void => undefined }

export const stdout = (): OutputStream => panel
export const stderr = (): OutputStream => panel

const style = (on: number, off: number) => (text: string | number | null | undefined) =>
  `\x1b[${on}m${text}\x1b[${off}m`

export const colours = {
  bold: style(1, 22),
  dim: style(2, 22),
  red: style(31, 39),
  green: style(32, 39),
  yellow: style(33, 39),
  cyan: style(36, 39),
}

/** The page stops a command by terminating its worker, which leaves nothing to clean up. */
export function beforeInterrupt(_cleanUp: () => Promise<void>): () => void {
  return () => undefined
}
