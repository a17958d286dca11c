import { spawn } from "node:child_process"
import { once } from "node:events"
import { root } from "../lib/root.ts"
import { bold, mark, red } from "../lib/text/style.ts"

/**
 * `npm run check`: runs all of these scripts, even after a failure, then prints the tail of each failed script's output
 * and a table.
 */
const quick = ["tidy", "lint", "typecheck", "format:check"]
/**
 * This keeps all cores busy for minutes, so it runs last and alone, and its output is shown live. Running the others
 * beside it at a low priority does not work: they get so little time that Vitest gives up waiting for its own workers
 * to start.
 */
const slow = "verify"

interface Result {
  readonly passed: boolean
  readonly line: string
  readonly report: string
}

async function run(script: string): Promise<Result> {
  const start = performance.now()
  const env = { ...process.env, ...(process.stdout.isTTY && { FORCE_COLOR: "1" }) }
  const child = spawn(`npm run --silent ${script} 2>&1`, { cwd: root, shell: true, env })
  child.stdin.end()
  let output = ""
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text
    if (script === slow) process.stdout.write(text)
  })
  const [code] = (await once(child, "close")) as [number | null]
  const seconds = ((performance.now() - start) / 1000).toFixed(1)
  const line = `${code === 0 ? mark.pass : mark.fail} ${script.padEnd(16)}${seconds.padStart(7)} s\n`
  process.stdout.write(line)
  // Enough for a failed test, or a table and its problems.
  const end = output.trimEnd().split("\n").slice(-60).join("\n")
  return { passed: code === 0, line, report: `\n${bold(red(`npm run ${script} failed`))}\n${end}\n` }
}

async function buildAndVisitSite(): Promise<readonly Result[]> {
  const built = await run("docs")
  return built.passed ? [built, await run("docs:links")] : [built]
}

const results = [...(await Promise.all([...quick.map(run), buildAndVisitSite()])).flat(), await run(slow)]
const failed = results.filter(({ passed }) => !passed)
process.stdout.write([...failed.map(({ report }) => report), "\n", ...results.map(({ line }) => line)].join(""))
process.exitCode = failed.length === 0 ? 0 : 1
