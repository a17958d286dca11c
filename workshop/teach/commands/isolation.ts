/** Refuses to run submissions where this machine cannot isolate them, for `grade` and `together`. */
import { existsSync, realpathSync } from "node:fs"
import { join } from "node:path"
import { courseRoot } from "../../lib/roots.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { quoteForShell } from "../../lib/text/shell.ts"
import { wrap } from "../../lib/text/style.ts"
import { findBubblewrap, type BubblewrapSearch } from "../../test-runner/sandbox/find-bubblewrap.ts"
import type { FoundWork } from "../grade/collect/source.ts"

export interface IsolationOptions {
  /** `undefined` if the command has neither this option nor its negation. */
  readonly requireBubblewrap?: boolean | undefined
}

const guide = "docs/teach/isolation.md"

/** @throws UsageError on Windows, which has neither the limits nor the signals that a sandbox uses */
export function requireUnix(command: string): void {
  if (process.platform !== "win32") return
  throw new UsageError(`${command} does not run on Windows: use WSL (https://learn.microsoft.com/windows/wsl/install)`)
}

/**
 * Call this before submissions run, unless the instructor has chosen to do without bubblewrap.
 * @param command  the words after `npx workshop` that would run them
 * @throws UsageError if bubblewrap does not work
 */
export async function requireIsolation(command: readonly string[]): Promise<void> {
  const refusal = describeRefusal(await findBubblewrap(), command)
  if (refusal !== undefined) throw new UsageError(refusal)
}

/** Returns `undefined` if bubblewrap works. */
export function describeRefusal(search: BubblewrapSearch, command: readonly string[]): string | undefined {
  const problem = describeProblem(search)
  if (problem === undefined) return undefined

  const setting = command.includes("--no-course")
    ? ""
    : '\nTo make that choice for the whole course, write "requireBubblewrap: false" in course.yaml.'
  const risk =
    "Without bubblewrap, a submission can use your network, and a malicious one may read or change your files and the scores. To run them all the same:"
  const words = [...command.map(quoteForShell), "--no-require-bubblewrap"]
  return `no submission was run, because ${problem}\n${wrap(risk, 0)}\n  npx workshop ${words.join(" ")}${setting}`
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

const exampleClass = join(courseRoot, "docs/teach/class")
const exampleStudents = ["ada", "ben"]

/** Whether work from a source is that of our example class, which is our own code and needs no sandbox. */
export function isExample(source: string, { authors }: Pick<FoundWork, "authors">): boolean {
  if (!authors.every(({ student }) => exampleStudents.includes(student))) return false
  return [source, exampleClass].every(existsSync) && realpathSync(source) === realpathSync(exampleClass)
}
