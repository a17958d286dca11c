/** Tells an instructor how well this machine can isolate submissions, for `grade` and `together`. */
import { yellow } from "../../lib/text/style.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { findBubblewrap, type BubblewrapSearch } from "../../test-runner/sandbox/find-bubblewrap.ts"

export interface IsolationOptions {
  readonly requireBubblewrap?: boolean
}

const guide = "docs/teach/isolation.md"

/**
 * @throws UsageError on Windows, which has neither the limits nor the signals that a sandbox uses, or if bubblewrap is
 *   required and does not work
 */
export async function requireSandbox(command: string, { requireBubblewrap }: IsolationOptions): Promise<void> {
  if (process.platform === "win32") {
    throw new UsageError(
      `${command} does not run on Windows: use WSL (https://learn.microsoft.com/windows/wsl/install)`,
    )
  }

  const problem = requireBubblewrap ? describeProblem(await findBubblewrap()) : undefined
  if (problem !== undefined) throw new UsageError(`--require-bubblewrap: ${problem}`)
}

/** `grade --watch` runs submissions again and again, but should warn only once. */
let lastWarning: string | undefined

/** Call this before submissions run. */
export async function warnIfNotIsolated(): Promise<void> {
  const warning = formatWarning(await findBubblewrap())
  if (warning !== lastWarning) process.stderr.write(warning)
  lastWarning = warning
}

/** Returns whole lines, or an empty text if bubblewrap works. */
export function formatWarning(search: BubblewrapSearch): string {
  const problem = describeProblem(search)
  if (problem === undefined) return ""
  return `${yellow("warning:")} only Node restricts the submissions, so a malicious one may reach your files.\n${problem}\n`
}

function describeProblem(search: BubblewrapSearch): string | undefined {
  switch (search.kind) {
    case "works":
      return undefined
    case "not Linux":
      return `bubblewrap, which isolates submissions, needs Linux. Use a Linux machine or a container: see ${guide}`
    case "not installed":
      return `bubblewrap, which isolates submissions, is not installed. Install the package bubblewrap: see ${guide}`
    case "fails":
      return `bubblewrap is installed, but fails here (${search.error}). To get it working, see ${guide}`
  }
}
