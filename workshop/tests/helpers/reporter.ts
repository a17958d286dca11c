/** The Vitest reporter for the workshop's own tests. */
import { DefaultReporter, type TestModule, type TestSpecification } from "vitest/node"
import { count, icon } from "../../lib/text/style.ts"

const dotsPerLine = 20

/**
 * Prints a dot for each file, then Vitest's failures and summary. Vitest's own `dot` prints thousands: one for each
 * test.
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
}
