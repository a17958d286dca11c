/** The options that release 6 has removed or renamed. Whoever types one is told what to use instead. */
import { Option, type Command } from "commander"

const useProgram =
  "To test a Raft that you wrote elsewhere, write an adapter for it and use --program: see docs/test-your-raft/README.md"

/** For each old spelling, the advice that follows "… was removed in release 6." */
export const removedOptions: Readonly<Record<string, string>> = {
  "--mit": useProgram,
  "--check": "It is now called --test",
  "--with-ours": "It is now called --with-reference",
  "--fields": `It belonged to --mit, which is gone too. ${useProgram}`,
}

const inSettings = (name: string): string => `Set "${name}" in course/course.yaml`
const nameProjects = "Name the projects after the source, as in: npx workshop grade ../week-3 4"
const useCourse = "The course folder, which --course names, has taken its place"

/** The same, for the options that only some commands have lost, by the command's name. */
const removedFromCommand: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  grade: {
    "--stages": nameProjects,
    "--projects": nameProjects,
    "--on": inSettings("earlierProjects"),
    "--seconds": inSettings("limits"),
    "--memory": inSettings("limits"),
    "--trust": inSettings("trusted"),
    "--students": "The class list is now course/roster.csv",
    "--out": useCourse,
    "--private": useCourse,
  },
  gradescope: { "--private": useCourse },
  make: { "--private": useCourse },
  mark: { "--grades": useCourse },
}

/**
 * Makes a command and all its subcommands refuse the removed options. They are declared as hidden options, so that the
 * parser tells them from arguments that only look like them, as in `cli SET x --mit`.
 */
export function refuseRemovedOptions(command: Command): void {
  const removed = { ...removedOptions, ...removedFromCommand[command.name()] }

  for (const [spelling, advice] of Object.entries(removed)) {
    const isStillInUse = command.options.some(({ long }) => long === spelling)
    if (isStillInUse) continue

    const option = new Option(`${spelling} [value]`).hideHelp()
    command.addOption(option)
    command.on(`option:${option.name()}`, () => command.error(`error: ${spelling} was removed in release 6. ${advice}`))
  }

  for (const subcommand of command.commands) refuseRemovedOptions(subcommand)
}
