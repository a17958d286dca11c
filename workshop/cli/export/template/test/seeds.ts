/** Provided: what `fuzz.ts` and `simulate.ts` share. Each makes many runs, and a run depends only on its seed. */
import { randomInt } from "node:crypto"
import { parseArgs } from "node:util"
import { createContext, runInContext } from "node:vm"

interface SeededTest {
  /** The script's path, for the command that repeats a run. */
  readonly script: string
  readonly title: string
  readonly defaultRuns: number
  /** Makes one run. Returns a description of what went wrong, or `null` if nothing did. */
  readonly run: (seed: number) => string | null
}

/**
 * Makes the runs that the command line asks for, and returns their number. At the first one that fails, it prints the
 * failure and exits with 1.
 */
export function trySeeds(test: SeededTest): number {
  const { first, runs } = readOptions(test)
  console.log(`${test.title}, with seeds ${first} to ${first + runs - 1}`)

  for (let seed = first; seed < first + runs; seed++) {
    showProgress(`${seed - first} of ${runs} runs`)
    const failure = withTimeLimit(() => test.run(seed))
    if (failure === null) continue

    showProgress("")
    console.log(`\n${failure.trimEnd()}\n\nTo repeat this run: npx tsx ${test.script} --seed ${seed} --runs 1`)
    process.exit(1)
  }

  showProgress("")
  return runs
}

function readOptions({ script, defaultRuns }: SeededTest): { readonly first: number; readonly runs: number } {
  const usage =
    `Usage: npx tsx ${script} [--seed <first seed>] [--runs <number>]\n` +
    `By default, it makes ${defaultRuns} runs, beginning with a random seed.`

  try {
    const { values } = parseArgs({
      options: {
        seed: { type: "string", default: String(randomInt(1, 1e9)) },
        runs: { type: "string", default: String(defaultRuns) },
        help: { type: "boolean", short: "h" },
      },
    })
    if (!values.help) return { first: parseCount("--seed", values.seed), runs: parseCount("--runs", values.runs) }
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : String(error)}\n${usage}`)
    process.exit(2)
  }

  console.log(usage)
  process.exit(0)
}

function parseCount(option: string, text: string): number {
  if (/^[1-9]\d{0,11}$/.test(text)) return Number(text)
  throw new RangeError(`${option} ${text}: expected a positive whole number`)
}

function showProgress(text: string): void {
  const eraseRestOfLine = "\x1b[K"
  if (process.stdout.isTTY) process.stdout.write(`\r${text}${eraseRestOfLine}`)
}

const maxSeconds = 60
const context = createContext()

/** No timer can interrupt an infinite loop, but `node:vm` can. */
function withTimeLimit(run: () => string | null): string | null {
  let failure: string | null = null
  context["run"] = () => (failure = run())

  try {
    runInContext("run()", context, { timeout: 1_000 * maxSeconds })
    return failure
  } catch (error) {
    const isTimeout = String(error).includes("Script execution timed out")
    if (isTimeout) return `This run did not end within ${maxSeconds} seconds. Is there an infinite loop?`
    return describeError(error)
  }
}

export function describeError(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error)
}
