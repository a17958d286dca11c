/** A quick grader for tests, and a way to skip tests if a program that they need is missing. */
import { spawnSync } from "node:child_process"
import { onTestFinished } from "vitest"
import { nothingPrivate } from "../../teach/grade/settings/private.ts"
import { SubmissionGrader, type GraderOptions } from "../../teach/grade/run/submission-grader.ts"
import type { TestInfo } from "../../test-runner/suite/protocol.ts"

export const graderOptions: GraderOptions = {
  on: "mine",
  seconds: 300,
  memory: 1024,
  config: { thoroughness: 0.1 },
  private: nothingPrivate,
  trust: false,
}

/** Creates a grader that is closed when the current test ends. */
export function makeGrader(options: Partial<GraderOptions> = {}): SubmissionGrader {
  const grader = new SubmissionGrader({ ...graderOptions, ...options })
  onTestFinished(() => grader.close())
  return grader
}

/** Returns a function that selects the tests with the given ids. */
export function onlyTests(...ids: readonly string[]): (all: readonly TestInfo[]) => readonly TestInfo[] {
  return (all) => all.filter(({ id }) => ids.includes(id))
}

/** Whether a program can be run. If not, warns that its tests are skipped. */
export function isInstalled(program: string, ...args: readonly string[]): boolean {
  const { status } = spawnSync(program, args)
  if (status !== 0) console.warn(`skipped (not installed): ${[program, ...args].join(" ")}`)
  return status === 0
}
