/** The Vitest reporter for the workshop's own tests. */
import { DefaultReporter, type TestModule, type TestSpecification } from "vitest/node"
import { count, icon } from "../../lib/text/style.ts"

const dotsPerLine = 20
const slowestFilesShown = 10

/**
 * Prints a dot for each file, then Vitest's failures and summary. Vitest's own `dot` prints thousands: one for each
 * test. It ends with the slowest files, so that their growth is seen.
 */
export default class DotForEachFile extends DefaultReporter {
  #left = 0

  constructor() {
    super({ summary: false })
  }

  override onTestRunStart(files: readonly TestSpecification[]): void {
    super.onTestRunStart(files)
    this.#left = files.length
    this.log(`${count(files.length, "test file")}, a dot for each:`)
  }

  protected override printTestModule(file: TestModule): void {
    process.stdout.write(file.ok() ? "·" : icon.fail)

    this.#left--
    if (this.#left === 0) this.log("")
    else if (this.#left % dotsPerLine === 0) this.log(` ${this.#left} to go`)
  }

  override onTestRunEnd(...run: Parameters<DefaultReporter["onTestRunEnd"]>): void {
    super.onTestRunEnd(...run)

    const [files] = run
    const slowest = files.toSorted((a, b) => secondsFor(b) - secondsFor(a)).slice(0, slowestFilesShown)

    this.log("The slowest files:")
    for (const file of slowest) this.log(`${secondsFor(file).toFixed(1).padStart(8)} s  ${file.relativeModuleId}`)
  }
}

/** Loading counts too, since many files make a clone while they load. */
function secondsFor(file: TestModule): number {
  const { collectDuration, duration } = file.diagnostic()
  return (collectDuration + duration) / 1000
}
