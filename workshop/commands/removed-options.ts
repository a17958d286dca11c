/** The options that release 6 has removed or renamed. Whoever types one is told what to use instead. */
import { Option, type Command } from "commander"

const useProgram =
  "To test a Raft that you wrote elsewhere, write an adapter for it and use --program: see docs/test-your-raft/README.md"

/** For each old spelling, the advice that follows "… was removed in release 6." */
export const removedOptions: Readonly<Record<string, string>> = {
  "--mit": useProgram,
  "--check": "It is now called --test",
  "--stages": "It is now called --projects",
  "--with-ours": "It is now called --with-reference",
  "--fields": `It belonged to --mit, which is gone too. ${useProgram}`,
}

/**
 * Makes a command and all its subcommands refuse the removed options. They are declared as hidden options, so that the
 * parser tells them from arguments that only look like them, as in `cli SET x --mit`.
 */
export function refuseRemovedOptions(command: Command): void {
  for (const [spelling, advice] of Object.entries(removedOptions)) {
    const isStillInUse = command.options.some(({ long }) => long === spelling)
    if (isStillInUse) continue

    const option = new Option(`${spelling} [value]`).hideHelp()
    command.addOption(option)
    command.on(`option:${option.name()}`, () => command.error(`error: ${spelling} was removed in release 6. ${advice}`))
  }

  for (const subcommand of command.commands) refuseRemovedOptions(subcommand)
}
