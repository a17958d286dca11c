import { print } from "../lib/text/output.ts"

/** Imports a command only when it is called, so that the rest start fast. A command returns text to print, or whether it succeeded. */
export function call<A extends unknown[]>(load: () => Promise<(...args: A) => unknown>): (...args: A) => Promise<void> {
  return async (...args) => {
    const command = await load()
    const answer = await command(...args)
    if (typeof answer === "string") print(answer)
    if (typeof answer === "boolean") process.exitCode = answer ? 0 : 1
  }
}
