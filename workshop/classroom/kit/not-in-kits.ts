import type { Command } from "commander"
import { UsageError } from "../../lib/stages.ts"

/** Replaces `workshop/commands/instructor-commands.ts` in kits, and rejects the instructor-only commands. */
export function addInstructorCommands(program: Command): void {
  for (const name of ["verify", "kit", "grade", "gradescope", "together", "present"]) {
    program
      .command(name, { hidden: true })
      .argument("[words...]")
      .allowUnknownOption()
      .action(() => {
        throw new UsageError(`the ${name} command is not in this kit: only your instructor has it`)
      })
  }
}
