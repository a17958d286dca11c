/** Runs one of the lessons' commands at a time, and keeps what it prints. */
import { messageOf } from "../../pages/shared/page/common.ts"
import type { PrintingCommand } from "../commands.ts"
import { TaskRunner } from "./task-runner.ts"
import type { Work } from "./work.ts"

interface CommandOutput {
  readonly parsed: PrintingCommand
  /** The command as the student has seen it. */
  readonly command: string
  /** It has a terminal's escape codes for colours. */
  text: string
  isRunning: boolean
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

  constructor(work: Work, onChange: () => void) {
    this.#runner = new TaskRunner(work)
    this.#onChange = onChange
  }

  async run(command: PrintingCommand, commandText: string): Promise<void> {
    if (this.#runner.isBusy) this.stop()

    const output: CommandOutput = {
      parsed: command,
      command: commandText,
      text: "",
      isRunning: true,
      isOutdated: false,
    }
    this.output = output
    this.#onChange()

    // A command may print thousands of lines at once, so the page is drawn only once for each frame.
    let frame = 0
    const print = (text: string): void => {
      output.text = withPrinted(output.text, text)
      cancelAnimationFrame(frame)
      frame = requestAnimationFrame(this.#onChange)
    }

    try {
      await this.#runner.run({ kind: "print", command, columns: this.measureColumns() }, (progress) => {
        if (progress.kind === "printed") print(progress.text)
      })
    } catch (error) {
      print(`${clearLine}${messageOf(error)}\n`)
    }

    output.isRunning = false
    this.#onChange()
  }

  async runAgain(): Promise<void> {
    if (this.output) await this.run(this.output.parsed, this.output.command)
  }

  stop(): void {
    this.#runner.stop("Stopped before it had a result.")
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
