/** Formats what the overview says about a project in progress: where the student stopped, and how to go on. */
import { basename } from "#host/files"
import { ownServer } from "../../course/exercises.ts"
import { workingFolderOf } from "../../course/project-files.ts"
import { kit } from "../../course/sealed/kit-info.ts"
import { readSpec, type Rule } from "../../course/spec.ts"
import { stages, type Stage } from "../../course/stages.ts"
import { formatLocation } from "../../lib/location.ts"
import { bold, clip, count, cyan, dim, formatList, wrap } from "../../lib/text/style.ts"
import { stageAfter } from "../../test-runner/progress/progress.ts"
import { filesChangedSince, savedResult, type ShownFailure } from "../../test-runner/progress/saved-results.ts"
import type { StoppingPoint } from "../../test-runner/diagnosis/stopping-point.ts"
import { isDiscovered, whereExperimentIs } from "./experiments.ts"
import { formatHowToSkip } from "./own-server.ts"
import { scopeOfGroup } from "./scope.ts"

/** If more files than this have changed, they are only counted. */
const maxNamedFiles = 3

export function formatHowToResume(stage: Stage, point: StoppingPoint): string {
  const result = savedResult(stage)
  const changed = result ? filesChangedSince(stage, result) : []
  const lines = [describePoint(stage, point), ...describeChanges(changed, point)].map((text) => wrap(text, 0))

  const scope = point.group === undefined ? String(stage.n) : scopeOfGroup(stage, point.group)
  const command = cyan(`npx workshop test ${scope} --watch`)

  // After a run of only some tests (an empty fingerprint), their failure is still the next thing to fix.
  const isCurrent = result?.fingerprint === "" ? !result.isEdited && changed.length === 0 : result?.stale === false
  if (isCurrent && result?.shownFailure) {
    lines.push(...formatTask(stage, result.shownFailure), `      with ${command}`)
  } else if (point.kind === "open" && point.step && isDiscovered(point.step)) {
    lines.push(`Next: the experiment at ${whereExperimentIs(point.step)}`, `      and then ${command}`)
  } else if (kit?.suites === false) {
    lines.push(...formatNextWithoutSuites(stage))
  } else {
    lines.push(`Next: ${command} ${dim("shows your progress")}`)
  }

  const nextStage = point.group === ownServer.group ? stageAfter(stage) : undefined
  if (nextStage) lines.push(formatHowToSkip(nextStage))
  return lines.join("\n")
}

/** Without suites, no project is ever known to be done, so the student decides when to go on. */
function formatNextWithoutSuites(stage: Stage): readonly string[] {
  const next = stages.find(({ n }) => n === stage.n + 1)

  const goOn = "Next: go on with the lesson."
  return next ? [goOn, `      When you have finished it: ${cyan(`npx workshop start ${next.n}`)}`] : [goOn]
}

function describePoint(stage: Stage, { kind, step, file = `${workingFolderOf(stage)}/` }: StoppingPoint): string {
  const stepName = step ? bold(describeStep(stage, step)) : "a step"

  switch (kind) {
    case "does not load":
      return `Your last test run could not load ${file}.`
    case "failed":
      return `Your last test run got as far as ${stepName}, in ${file}.`
    case "open":
      return `The first tests without a recorded pass are those of ${stepName}, in ${file}.`
    case "nothing open":
      return `You stopped in ${file}.`
    case "untested":
      return `You stopped in ${file}.` + (step ? ` The work in that file begins with ${stepName}.` : "")
  }
}

/** Returns a text such as `step 3`, with the name of the page unless that is the README. */
function describeStep(stage: Stage, { numberedStep, group, path }: Rule): string {
  const name = numberedStep === undefined ? `part ${group}` : `step ${numberedStep}`
  return path === readSpec(stage).path ? name : `${name} of ${basename(path)}`
}

function describeChanges(changed: readonly string[], { file }: StoppingPoint): readonly string[] {
  if (changed.length === 0) return []

  const names = changed.map((path) => (path === file ? "that file" : path))
  const files = changed.length > maxNamedFiles ? count(changed.length, "file") : formatList(names)
  return [`Since your last test run, ${files} ${changed.length === 1 ? "has" : "have"} changed.`]
}

/** What to do about a failure of the files as they are now. */
function formatTask(stage: Stage, { id, title, doesNotLoad, location }: ShownFailure): readonly string[] {
  const test = bold(clip(`${id} ${title}`, 90))

  // Like `test`, the overview does not give an experiment away.
  const discovered = readSpec(stage).rules.find(({ experimentFails }) => experimentFails?.includes(id))
  const goal = discovered
    ? `do the experiment at ${whereExperimentIs(discovered)} if you haven't yet, and make ${bold(id)} pass`
    : `make this test pass: ${test}`

  const task = wrap(`Next: ${doesNotLoad ? "make your files load" : goal}`, 6)
  return location?.line === undefined ? [task] : [task, `      in ${formatLocation(location)}`]
}
