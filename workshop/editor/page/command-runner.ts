/** Runs one of the lessons' commands at a time, and keeps what it prints. */
import type { Stage } from "../../course/stages.ts"
import { messageOf } from "../../web/page/common.ts"
import { describeCommand } from "../command-names.ts"
import type { PrintingCommand } from "../commands.ts"
import type { Finding, Printed, Progress } from "../protocol.ts"
import type { TaskRunner } from "./task-runner.ts"

export interface CommandOutput {
  readonly command: PrintingCommand
  /** It has a terminal's escape codes for colours. */
  text: string
  readonly printed: Printed & { readonly lines: string[] }
  state:
    | { readonly kind: "running" }
    | { readonly kind: "finished"; readonly finding: Finding | null }
    | { readonly kind: "stopped"; readonly reason: string }
  /** Whether the student has changed their code since the command began. */
  isOutdated: boolean
}

/** With these escape codes, a progress line replaces itself. */
const clearLine = "\r\x1b[K"

export class CommandRunner {
  output: CommandOutput | undefined
  /** Returns the width of the output panel, in characters. The panel's view sets this. */
  measureColumns = (): number => 80

  readonly #runner: TaskRunner
  readonly #onChange: () => void

  constructor(runner: TaskRunner, onChange: () => void) {
    this.#runner = runner
    this.#onChange = onChange
  }

  /** @param stage  the project that is open */
  async run(command: PrintingCommand, stage: Stage): Promise<void> {
    if (this.#runner.isBusy) this.stop()

    const output: CommandOutput = {
      command,
      text: "",
      printed: { title: describeCommand(command), lines: [], leftOut: 0 },
      state: { kind: "running" },
      isOutdated: false,
    }
    this.output = output
    this.#onChange()

    // A command may print thousands of lines at once, so the page is drawn only once for each frame.
    let frame = 0
    const onProgress = (progress: Progress): void => {
      if (progress.kind === "output") output.text = withPrinted(output.text, progress.text)
      if (progress.kind === "printed") output.printed.lines.push(...progress.text.split("\n"))

      cancelAnimationFrame(frame)
      frame = requestAnimationFrame(this.#onChange)
    }

    try {
      const task = { kind: "print", command, project: stage.n, columns: this.measureColumns() } as const
      const finding = await this.#runner.run(task, onProgress)
      output.state = { kind: "finished", finding }
    } catch (error) {
      output.text = withPrinted(output.text, clearLine)
      output.state = { kind: "stopped", reason: messageOf(error) }
    }
    this.#onChange()
  }

  stop(): void {
    this.#runner.stop("You have stopped it.")
  }

  markOutdated(): void {
    if (this.output) this.output.isOutdated = true
  }
}

/** Appends printed text as a terminal would. */
function withPrinted(screen: string, printed: string): string {
  const [first = "", ...afterClearing] = printed.split(clearLine)

  let text = screen + first
  for (const line of afterClearing) text = text.slice(0, text.lastIndexOf("\n") + 1) + line
  return text
}
