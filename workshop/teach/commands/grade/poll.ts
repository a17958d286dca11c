/** The loop of `workshop grade --watch`. */
import { setTimeout as wait } from "node:timers/promises"
import { messageOf } from "../../../lib/text/style.ts"

const pollIntervalMs = 10_000

/** Calls `update` again and again, until Ctrl-C. An error is printed, and does not end the loop. */
export async function poll(update: () => Promise<void>): Promise<never> {
  for (;;) {
    await wait(pollIntervalMs)

    try {
      await update()
    } catch (error) {
      // The network may be down for a moment, or the instructor may be in the middle of an edit.
      process.stderr.write(`${messageOf(error)}\n`)
    }
  }
}
