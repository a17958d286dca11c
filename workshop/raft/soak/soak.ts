/** `npm run soak`: runs the reference's servers as processes, under load, and injects faults. */
import { Command } from "commander"
import fc from "fast-check"
import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { withCleanUp, type After } from "../../lib/clean-up.ts"
import { UsageError, integer, scratch } from "../../lib/stages.ts"
import { print } from "../../lib/text/output.ts"
import { bold, dim, green, red } from "../../lib/text/style.ts"
import { planFaults, type PlannedFault } from "./fault-list.ts"
import { run } from "./one-run.ts"
import { prepare, serversOf, type Setup } from "./setup.ts"

/** How often each list of faults is tried, since the timing of real processes varies. */
const repeats = 3

/** The time limit of the search for a shorter list, in milliseconds. */
const patience = 15 * 60_000

const help = `
Servers are killed, paused and isolated, their disks fail, their files are lost, members are removed and added, and more. Clients read,
write, compare-and-set and count. Their operations must be linearizable, and no INCR may be lost or applied twice. If this is violated,
the exit code is 1, the servers' files and the history are kept, and faults are removed from the list as long as the run still fails.`

interface Options {
  readonly project: number
  readonly minutes: number
  readonly seed: number
}

const program = new Command("npm run soak --")
  .description("run the reference's servers as processes on this machine, under load, and inject faults")
  .option("--project <n>", "which project's servers: 10 or 11", integer("--project", 10, 11), 10)
  .option("--minutes <n>", "roughly how long to run; a busy machine takes longer", integer("--minutes", 1, 10_000), 5)
  .option(
    "--seed <n>",
    "determines the faults, the requests, and whether there are 3 or 5 servers",
    integer("--seed", 0, 1e9),
    Math.floor(Math.random() * 1e6),
  )
  .addHelpText("after", help)
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))

try {
  program.parse()
  if (!(await withCleanUp((after) => soak(program.opts<Options>(), after)))) process.exitCode = 1
} catch (error) {
  if (!(error instanceof UsageError)) throw error
  program.error(error.message)
}

/** @returns whether there was no violation */
async function soak({ project, minutes, seed }: Options, after: After): Promise<boolean> {
  const list = planFaults(seed, project, minutes)
  const folder = join(scratch, `soak-${process.pid}`)
  let keep = false
  after(() => {
    if (!keep) rmSync(folder, { recursive: true, force: true })
  })
  const setup = await prepare(project, undefined, seed, folder)
  print(bold(`Soak: ${serversOf(seed)} servers of project ${project}, ${list.length} faults, seed ${seed}`))
  const { violation, begun, load } = await run(setup, list, (line) => {
    print(dim(line))
  })
  const { answered, unknown } = load
  print(`\n${begun.length} faults; ${answered} requests answered, ${unknown} with an unknown outcome`)
  if (!violation) {
    print(green("All operations are linearizable. No INCR was lost or applied twice."))
    return true
  }
  keep = true
  writeFileSync(join(folder, "history.json"), JSON.stringify(violation.history, null, 1))
  print(red(`\n${violation.message}`))
  print(`\nThe servers' files and the history are in ${folder}`)
  await findShortest({ ...setup, folder: join(folder, "again") }, begun)
  return false
}

/** Finds the shortest list of faults that still fails, and prints it. */
async function findShortest(setup: Setup, begun: readonly PlannedFault[]): Promise<void> {
  const fails = async (part: readonly PlannedFault[]): Promise<boolean> => {
    for (let i = 0; i < repeats; i++) {
      const { violation } = await run(setup, part, () => undefined)
      print(dim(`retry with ${part.length} faults: ${violation?.message.split("\n")[0] ?? "no violation"}`))
      if (violation) return true
    }
    return false
  }
  const holds = fc.asyncProperty(fc.subarray([...begun]), async (part) => !(await fails(part)))
  const { counterexample } = await fc.check(holds, {
    examples: [[[...begun]]],
    numRuns: 1,
    interruptAfterTimeLimit: patience,
    ignoreEqualValues: true,
  })
  const [shortest] = counterexample ?? []
  if (!shortest) print(`\nThe violation did not occur again in ${repeats} runs.`)
  else if (shortest.length === 0) print("\nThe violation occurs even without faults.")
  else {
    const list = shortest.map((fault) => `  ${JSON.stringify(fault)},\n`).join("")
    print(
      `\nThe shortest list that still fails. workshop/tests/soak.test.ts shows how to turn it into a test:\n[\n${list}]`,
    )
  }
}
