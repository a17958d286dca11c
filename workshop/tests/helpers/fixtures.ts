/** A quick grader for tests, and a way to skip tests if a program that they need is missing. */
import { spawnSync } from "node:child_process"
import { onTestFinished } from "vitest"
import { nothingPrivate } from "../../classroom/grade/private.ts"
import { SubmissionJudge, type JudgeOptions } from "../../classroom/grade/submission-judge.ts"
import type { TestInfo } from "../../suite/protocol.ts"

export const judgeOptions: JudgeOptions = {
  on: "mine",
  seconds: 300,
  memory: 1024,
  config: { thoroughness: 0.1 },
  private: nothingPrivate,
  trust: false,
}

/** Creates a judge for the current test. */
export function makeJudge(options: Partial<JudgeOptions> = {}): SubmissionJudge {
  const judge = new SubmissionJudge({ ...judgeOptions, ...options })
  onTestFinished(() => judge.close())
  return judge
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
