/**
 * `workshop test --inspect`: which test to debug, and how to attach. The suite's side is `lib/host/node/debugger.ts`.
 */
import { languageOf } from "../../../course/project-files.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { bold, cyan } from "../../../lib/text/style.ts"
import { savedResult } from "../../../test-runner/progress/saved-results.ts"
import type { TestSession } from "../../../test-runner/test-session.ts"

/**
 * Returns the id of the test to debug. If the student has named a group or nothing, it is the failure that the last run
 * showed, or else the first test that has not passed.
 */
export async function testToInspect(session: TestSession, only: readonly string[]): Promise<string> {
  const { stage, subject } = session
  const language = subject.kind === "projects" ? languageOf(stage, subject.sourceRoot) : undefined
  if (language !== undefined) {
    throw new UsageError(`--inspect debugs TypeScript, but this project is in ${language}: print, and run one test`)
  }

  const selected = await session.testsIn(only)
  const nextId = savedResult(stage)?.shownFailure?.id
  const nextToFix = selected.find(({ id }) => id === nextId)
  const test = nextToFix ?? selected.find(({ id }) => !session.passed?.has(id)) ?? selected[0]
  if (!test) throw new UsageError(`project ${stage.n} has no tests`)
  if (test.startsPrograms) {
    throw new UsageError(`--inspect: test ${test.id} runs your code in other processes; choose another with --test`)
  }

  return test.id
}

/** Chrome looks for Node's inspector on this port without being configured. */
const defaultInspectorPort = "9229"

export function describeInspector(url: string): string {
  const { host, port } = new URL(url)
  const configure = port === defaultInspectorPort ? "" : `, add ${cyan(host)} under "Configure"`
  return [
    bold("Waiting for a debugger. It will stop at the first line of your code that runs."),
    `  In Chrome or Edge: open ${cyan("chrome://inspect")}${configure}, and click "inspect".`,
    `  In VS Code: stop this with Ctrl-C, and press ${cyan("F5")} instead.`,
    `  Any other debugger: ${url}`,
  ].join("\n")
}
