/** Puts the CLI together, with the tools for instructors and the editor. A kit gets `main-in-kit.ts` in its place. */
import { runProgram, type Edition } from "../cli/program.ts"
import { findInEditor } from "../editor/build/find-in-editor.ts"
import { addTeachCommands } from "../teach/commands/index.ts"
import type { Effort } from "../test-runner/effort.ts"

export const edition: Edition = { addTeachCommands, findInEditor }

export const main = (args: readonly string[], effort?: Effort): Promise<void> => runProgram(edition, args, effort)
