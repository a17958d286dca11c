/** What `#host/program` means in the editor, which cannot start a process and so has no `--program`. */
import type { Program, ProgramChoice } from "./index.ts"

export const openProgram = (_choice: ProgramChoice): Program | undefined => undefined
