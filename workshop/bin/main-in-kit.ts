/** Puts the CLI together for a kit, which has neither `teach/` nor `editor/`. There, this file is called `main.ts`. */
import { addTeachCommands } from "../cli/commands/teach-in-kit.ts"
import { runProgram } from "../cli/program.ts"
import type { Effort } from "../test-runner/effort.ts"

export function main(args: readonly string[], effort?: Effort): Promise<void> {
  return runProgram({ addTeachCommands }, args, effort)
}
