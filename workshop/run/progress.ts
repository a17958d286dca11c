import { savedResult } from "./saved-results.ts"
import { isComplete, splitCore } from "../lib/core.ts"
import { stagesOnRoute } from "../lib/routes.ts"
import { readSpec } from "../lib/spec.ts"
import { changedFiles } from "../lib/skeletons.ts"
import { parseStage, stages, UsageError, type Stage } from "../lib/stages.ts"
import { formatList } from "../lib/text/style.ts"

/** Whether all core checks passed on the current files. */
export function isDone(stage: Stage): boolean {
  return wasDone(stage) === "as it is"
}

/** Whether the core passed in the last run: on the current files, or on an earlier version of them. */
export function wasDone(stage: Stage): "as it is" | "before" | false {
  const result = savedResult(stage)
  if (result === undefined || !isComplete(splitCore(readSpec(stage), result.checks).core)) return false
  return result.stale ? "before" : "as it is"
}

export function isStarted(stage: Stage, tree?: string): boolean {
  return changedFiles(stage, tree).length > 0
}

/** Thrown if the student has not started the given stages, so only our code would run. Exits with 1, since the usage was correct. */
export class NothingWritten extends UsageError {
  override readonly exitCode = 1

  constructor(own: readonly Stage[]) {
    const which = own.length === 1 ? "project" : "projects"
    const first = String(own[0]?.n ?? 1)
    super(
      `your ${which} ${formatList(own)} ${own.length === 1 ? "is" : "are"} not written yet, so only our code would run. To run ours, use --subject solutions. To get started, run npx workshop start ${first}`,
    )
  }
}

/** The stage to work on: the first one in progress, or else the one after the last finished stage on the route, or else one that was skipped. */
export function currentStage(): Stage | undefined {
  const route = stagesOnRoute()
  const open = route.filter((stage) => !isDone(stage))
  const last = route.findLastIndex((stage) => !open.includes(stage))
  return open.find((stage) => isStarted(stage)) ?? route[last + 1] ?? open[0]
}

/** The stage specified by a command's argument. Defaults to the current one. */
export function namedStage(text: string | undefined): Stage {
  if (text !== undefined) return parseStage(text)
  const stage = currentStage() ?? stages.at(-1)
  if (!stage) throw new UsageError("this version has no projects")
  return stage
}
