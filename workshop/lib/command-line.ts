import { InvalidArgumentError, Option, type Command } from "commander"
import { print } from "./text/output.ts"

/** Imports a command lazily, to keep startup fast. A command returns either text to print or a boolean indicating success. */
export function call<A extends unknown[]>(load: () => Promise<(...args: A) => unknown>): (...args: A) => Promise<void> {
  return async (...args) => {
    const command = await load()
    const answer = await command(...args)
    if (typeof answer === "string") print(answer)
    if (typeof answer === "boolean") process.exitCode = answer ? 0 : 1
  }
}

/** Returns a parser for an integer option between `least` and `most`. */
export function integer(least: number, most = 1e9): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text)
    throw new InvalidArgumentError(`Expected a number from ${least} to ${most}.`)
  }
}

/** The parser for an option that may be repeated. */
export const several = (text: string, before: readonly string[] | undefined): readonly string[] => [
  ...(before ?? []),
  text,
]

/** Commander keeps the last value of an option that is given twice, and says nothing. */
export function refuseRepeatedOptions(command: Command): void {
  const seen = new Set<Option>()
  for (const option of command.options.filter((each) => each.required && !each.variadic && each.parseArg !== several))
    command.on(`option:${option.name()}`, () => {
      if (!seen.has(option)) return void seen.add(option)
      seen.clear()
      command.error(`error: --${option.name()} is given twice; expected one value`)
    })
  command.hook("preAction", () => seen.clear())
}

/** An option that chooses between the student's projects and ours. */
export const whose = (name: string, help: string): Option =>
  new Option(`--${name} <whose>`, help).choices(["mine", "reference"])

/** Options for commands that serve a page, for when the browser is on another machine or outside a container. */
export const allowHostOption = (): Option =>
  new Option("--allow-host <name>", "also accept this host name, which a forwarded port may have").argParser(several)
export const listenOption = (): Option =>
  new Option("--listen <address>", "the address to listen on: 0.0.0.0 in a container (default: only this machine)")
