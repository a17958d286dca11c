/** Reads single key presses from the terminal. */
import { Socket } from "node:net"

const ctrlC = "\x03"
const ctrlD = "\x04"

/**
 * Handles key presses until `q`. Ctrl-C, Ctrl-D and end of input count as `q`. This does not keep the process alive.
 */
export async function handleKeys(onKey: (key: string) => void): Promise<void> {
  const { stdin } = process
  if (stdin.isTTY) stdin.setRawMode(true) // Node resets it when the process ends
  if (stdin instanceof Socket) stdin.unref()

  for await (const data of stdin) {
    for (const key of String(data)) {
      if (["q", ctrlC, ctrlD].includes(key)) return
      onKey(key)
    }
  }

  process.stderr.write("Stopped, because standard input has ended. This command reads keys, so run it in a terminal.\n")
}
