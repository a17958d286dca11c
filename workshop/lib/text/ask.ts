/** Asks the user to confirm an action in the terminal. */
import { createInterface } from "node:readline/promises"

export interface Consent {
  readonly yes?: boolean
}

/** Asks a question. Without a terminal, only `--yes` counts as confirmation. */
export async function confirm(question: string, yes = false): Promise<boolean> {
  if (yes) return true
  if (!process.stdin.isTTY) {
    process.stdout.write(`${question} This is not a terminal: use --yes.\n`)
    return false
  }

  const terminal = createInterface({ input: process.stdin, output: process.stdout })
  // Ctrl-C and Ctrl-D count as "no".
  const answer = await terminal.question(`${question} [y/N] `).catch(() => "")
  terminal.close()
  return /^y(es)?$/i.test(answer.trim())
}
