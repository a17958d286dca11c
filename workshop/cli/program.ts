/** Defines the commands of the `workshop` CLI, runs one, and turns errors into messages and exit codes. */
import { join } from "node:path"
import { writeAtomically } from "#host/files"
import { courseTitle } from "../web/navigation.ts"
import { notWritableCodes, diskFullCodes, hasCode, workshopVersion } from "../lib/files.ts"
import { Command, CommanderError, Help } from "commander"
import { moveOlderBackups } from "../course/backups.ts"
import { requireFittingFiles } from "../course/own-repository/refresh.ts"
import { isAvailable } from "../course/sealed/kit-commands.ts"
import { isUnwritten } from "../course/unwritten.ts"
import { isOwnRepository, stateFolder } from "../lib/roots.ts"
import { print } from "../lib/text/output.ts"
import { framesOf, withoutOurFrames } from "../lib/text/stack.ts"
import { UsageError } from "../lib/usage-error.ts"
import { addExamples } from "./examples.ts"
import { addBugFindingCommands } from "./commands/find-bugs/index.ts"
import { addLearnCommands } from "./commands/learn/index.ts"
import { refuseRepeatedOptions } from "./options.ts"
import { addSeeCommands } from "./commands/see/index.ts"
import { fullEffort } from "../test-runner/effort.ts"
import type { FindFile } from "../web/http-server.ts"

/** What the CLI of a clone and that of a kit do not have in common. `bin/main.ts` passes it in. */
export interface Edition {
  readonly addTeachCommands: (program: Command) => void
  /** Finds the files of the editor, which is served together with the book, the lab and the game. */
  readonly findInEditor?: FindFile
}

/** Whether the main help lists a command. One that a kit cannot run stays defined, so that it can say why. */
const isListed = (command: Command): boolean =>
  command.name() !== "help" && isAvailable(`npx workshop ${command.name()}`)

/** Defines all commands and their options. */
export function createProgram({ addTeachCommands, findInEditor }: Edition, effort = fullEffort): Command {
  const program = new Command("workshop")
    .description(`${courseTitle}. Without a command, shows your next step.`)
    .showSuggestionAfterError()
    .enablePositionalOptions() // options after a subcommand belong to it
    .exitOverride()
    .configureHelp({ minWidthToWrap: 20 })
    .configureOutput({
      outputError: (text, write) => {
        write(text.replace(/^error: /, "workshop: "))
      },
    })
    .version(workshopVersion())

  addLearnCommands(program.commandsGroup("Learn"), effort)
  addSeeCommands(program.commandsGroup("See"))
  addBugFindingCommands(program.commandsGroup("Break"))
  addTeachCommands(program.commandsGroup("Teach"))
  addExamples(program)

  for (const option of program.commands.flatMap((command) => command.options)) {
    if (!isAvailable(option.flags)) option.hideHelp()
  }

  program.hook("preAction", refuseRepeatedOptions)
  for (const command of program.commands) command.setOptionValue("findInEditor", findInEditor)

  // The main help has one line for each command. This comes last, since a command inherits the settings that exist when
  // it is added.
  program
    .usage("[command] [options]")
    .configureHelp({
      minWidthToWrap: 20,
      visibleOptions: () => [],
      visibleCommands: (parent) => new Help().visibleCommands(parent).filter(isListed),
      subcommandTerm: (command) => command.name(),
    })
    .addHelpText("after", "\nEach command has its own --help. Exit code: 0 success, 1 failure, 2 wrong usage.")

  return program
}

/**
 * @param args  the arguments after `workshop`
 * @param effort  limits the work that `workshop test` does
 */
export async function runProgram(edition: Edition, args: readonly string[], effort = fullEffort): Promise<void> {
  try {
    moveOlderBackups()
    if (isOwnRepository && !worksWithoutFiles(args)) requireFittingFiles()

    if (args.length > 0) {
      await createProgram(edition, effort).parseAsync(withCommand(args), { from: "user" })
    } else {
      const { overview } = await import("./commands/learn/overview.ts")
      print(overview())
    }
  } catch (error) {
    if (error instanceof CommanderError) {
      process.exitCode = error.exitCode === 0 ? 0 : 2 // commander has already printed the error
      return
    }

    process.exitCode = error instanceof UsageError ? error.exitCode : 1
    process.stderr.write(`workshop: ${describeError(error)}\n`)
  }
}

/** Whether a command can run before there is a repository, or while its files do not fit the installed course. */
function worksWithoutFiles(args: readonly string[]): boolean {
  return ["init", "update", "--version"].includes(args[0] ?? "") || args.includes("--help")
}

/** `npm start 4` runs `workshop 4`, so a project's number in place of a command means `workshop start 4`. */
function withCommand(args: readonly string[]): readonly string[] {
  const beginsWithProject = /^\d/.test(args[0] ?? "")
  return beginsWithProject ? ["start", ...args] : args
}

function describeError(error: unknown): string {
  if (error instanceof UsageError || isUnwritten(error)) return error.message
  if (hasCode(error, [...diskFullCodes, ...notWritableCodes])) {
    const isOwnFile = error.message.includes(stateFolder)
    return isOwnFile
      ? `${error.message}. This command keeps its files in ${stateFolder} and needs write access to it`
      : error.message
  }
  if (!(error instanceof Error) || error.stack === undefined) return String(error)

  const studentStack = withoutOurFrames(error.stack)
  if (framesOf(studentStack).length > 0) return studentStack // it comes from the student's code

  // Project 3's `compose` refuses a feature after the student's function has returned, so that function is not on the
  // stack.
  const [thrownAt] = framesOf(error.stack)
  if (thrownAt && /given.kernel\.ts$/.test(thrownAt.file)) return error.message

  const file = join(stateFolder, "last-error.txt")
  try {
    writeAtomically(file, error.stack)
    return `${studentStack}\nThis may be a bug in the workshop. If you report it, please include ${file}`
  } catch {
    return error.stack // the file cannot be written, so print the whole stack
  }
}
