/**
 * `npm run check`: runs all the commands below, even after a failure, then prints the tail of each failed command's
 * output and a table.
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { courseRoot } from "../lib/roots.ts"
import { bold, icon, red } from "../lib/text/style.ts"

/** The first three are `npm run tidy`, which would stop at its first failure. */
const quick = [
  "npx vitest run --project tidy",
  "npm run lint",
  "npm run typecheck",
  'npx prettier --check . "!projects/**"',
]

/**
 * `verify` keeps all cores busy for minutes, so it runs last and alone, and its output is shown live. Running the
 * others beside it at a low priority does not work: they get so little time that Vitest gives up waiting for its own
 * workers to start.
 */
const slow = "npx workshop verify --quick"

/** Its output ends with its slowest files, so it is shown even if the tests pass. */
const siteTests = "npm run test:site"

/**
 * How many lines of a failed command's output are shown. This is enough for a failed test, or for the table of `verify`
 * and its problems.
 */
const tailLines = 60

interface Result {
  readonly passed: boolean
  readonly line: string
  readonly report: string
}

async function run(command: string): Promise<Result> {
  const start = performance.now()
  const env = process.stdout.isTTY ? { ...process.env, FORCE_COLOR: "1" } : process.env
  const child = spawn(`${command} 2>&1`, { cwd: courseRoot, shell: true, env })
  child.stdin.end()

  let output = ""
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text
    if (command === slow) process.stdout.write(text)
  })
  await once(child, "close")

  const passed = child.exitCode === 0
  const seconds = ((performance.now() - start) / 1000).toFixed(1)
  const line = `${passed ? icon.pass : icon.fail} ${command.padEnd(40)}${seconds.padStart(7)} s\n`
  if (passed && command === siteTests) process.stdout.write(output)
  process.stdout.write(line)

  const heading = bold(red(`${command} failed`))
  const tail = output.trimEnd().split("\n").slice(-tailLines).join("\n")
  return { passed, line, report: `\n${heading}\n${tail}\n` }
}

async function buildAndVisitSite(): Promise<readonly Result[]> {
  const built = await run("npm run docs")
  return built.passed ? [built, await run(siteTests)] : [built]
}

const quickResults = await Promise.all([...quick.map(run), buildAndVisitSite()])
const results = [...quickResults.flat(), await run(slow)]
const failed = results.filter(({ passed }) => !passed)

for (const { report } of failed) process.stdout.write(report)
process.stdout.write("\n" + results.map(({ line }) => line).join(""))
process.exitCode = failed.length === 0 ? 0 : 1
