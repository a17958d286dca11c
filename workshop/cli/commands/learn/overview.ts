/**
 * The overview, which `workshop` prints without a command: the student's progress in each project, and their next step.
 */
import { isComplete, splitRequired, formatProgress } from "../../../course/required.ts"
import { chosenRoute, skippedProjects, stagesOnRoute } from "../../../course/routes.ts"
import { readSpec } from "../../../course/spec.ts"
import { savedResult } from "../../../test-runner/progress/saved-results.ts"
import { currentStage, isDone, isStarted, stageAfter } from "../../../test-runner/progress/progress.ts"
import { stages, type Stage } from "../../../course/stages.ts"
import { workingFolderOf } from "../../../course/project-files.ts"
import { languageFor } from "../../../test-runner/progress/language.ts"
import { formatChallengesWon } from "../../report/challenges.ts"
import { formatCourseEnd } from "../../report/course-end.ts"
import { whereExperimentIs } from "../../report/experiments.ts"
import { scopeOf } from "../../report/scope.ts"
import { formatFirstStep } from "./start.ts"
import { bold, clip, cyan, dim, formatList, green, icon, wrap, yellow } from "../../../lib/text/style.ts"
import { exerciseTestedBy } from "../../../course/exercises.ts"
import { formatOwnServerOffer, formatHowToSkip, isOwnServerDue } from "../../report/own-server.ts"

/** The width of the overview's left column. */
const labelWidth = 25

/** `workshop` without a command: shows the saved results and the next step. It does not run a suite. */
export function overview(): string {
  const current = currentStage()
  const skipped = skippedProjects().filter((stage) => stage !== current)
  const rows = stagesOnRoute().map((stage) => formatRow(stage, stage === current, skipped.includes(stage)))
  const started = current !== undefined && isStarted(current)
  const title = bold("Raft, in eleven projects") + (chosenRoute() === "raft-first" ? dim(" · Raft first") : "")
  const footer = ["", formatNextStep(current, started), "", ...formatSuggestions()]

  const whole = ["", title, "", ...rows, ...footer].join("\n")
  const fits = !process.stdout.isTTY || whole.split("\n").length < (process.stdout.rows || Infinity)
  if (fits) return whole

  return ["", title, "", ...withoutUnstarted(rows, current), ...footer].join("\n")
}

function formatRow(stage: Stage, isCurrent: boolean, isSkipped: boolean): string {
  const number = String(stage.n).padStart(2)
  const title = stage.title.padEnd(18)
  const progress = isSkipped ? dim("skipped") : formatState(stage, isStarted(stage))
  const state = [progress, formatChallengesWon(stage)].filter(Boolean).join("  ")
  return `${iconFor(stage, isCurrent)} ${number}  ${isCurrent ? bold(title) : title} ${wrap(state, labelWidth)}`.trimEnd()
}

function iconFor(stage: Stage, isCurrent: boolean): string {
  if (isCurrent) return icon.next
  return isDone(stage) ? icon.pass : icon.todo
}

/**
 * Replaces the rows of the projects that are not started with a single line. This is for a small screen, on which the
 * current project would otherwise scroll away.
 */
function withoutUnstarted(lines: readonly string[], current: Stage | undefined): readonly string[] {
  const route = stagesOnRoute()
  const later = route.filter((stage) => stage !== current && !isStarted(stage))
  const kept = lines.filter((_, i) => !later.some((stage) => stage === route[i]))
  return later.length === 0 ? kept : [...kept, dim(`      not started: ${formatList(later)}`)]
}

/**
 * Suggests the introduction and the other route. "Raft first" is suggested until project 4 or a later one is started.
 */
function formatSuggestions(): readonly string[] {
  const started = stages.filter((stage) => isStarted(stage))
  const isNew = started.length === 0
  const isRaftFirst = chosenRoute() === "raft-first"
  const hasBegunRaft = started.some(({ kind }) => kind !== "warm-up")

  const lines: string[] = []
  const suggest = (question: string, answer: string) => lines.push(`${question.padEnd(labelWidth)} ${answer}`)

  suggest("Read it in your browser:", cyan("npx workshop book"))
  if (isNew) suggest("New to Raft?", `${cyan("docs/learn/introduction.md")} ${dim("takes twenty minutes")}`)
  if (isNew && isRaftFirst) suggest("Prefer the whole course?", cyan("npx workshop start --route whole"))
  if (!isRaftFirst && !hasBegunRaft) suggest("Want to build Raft first?", cyan("npx workshop start --route raft-first"))
  return lines
}

function formatState(stage: Stage, started: boolean): string {
  const result = savedResult(stage)
  if (!started && (!result || result.stale)) return ""
  if (!result) return yellow("started, not tested yet")

  const on = result.on !== "mine" ? dim(", built on the reference") : ""
  const progress = splitRequired(readSpec(stage), result.tests)
  // The last run failed, but the student has since restored files that passed.
  if (isDone(stage) && !isComplete(progress.required)) return green("done")
  if (isDone(stage)) {
    return green(formatProgress(progress)) + on + (result.stale ? dim(" (before your last changes)") : "")
  }

  // The fingerprint is empty if the results do not all come from one version of the files.
  const isPartialRun = result.fingerprint === "" && !result.isEdited
  const whyStale = isPartialRun ? " (some tests not run yet)" : " (changed since last run)"
  const stale = result.stale ? yellow(whyStale) : ""
  if (isComplete(progress.required)) return green(formatProgress(progress)) + on + stale
  if (!started) return "" // only tests of provided code can have passed
  return `${formatProgress(progress)}${on}${stale}`
}

function formatNextStep(stage: Stage | undefined, started: boolean): string {
  if (!stage) return wrap(formatCourseEnd(), 0)
  if (isOwnServerDue(stage)) return formatOwnServerOffer(stage)

  const { n } = stage
  if (!started) {
    const language = languageFor(stage)
    if (language) return formatNextCommand(`npx workshop start ${n}`, `starts this project in ${language}`)
    return bold(`Your first step in project ${n}`) + `\n\n${formatFirstStep(stage)}`
  }

  const result = savedResult(stage)
  // After a run of only some tests (an empty fingerprint), their failure is still the next thing to fix.
  const isCurrent = result !== undefined && (result.fingerprint === "" ? !result.isEdited : !result.stale)
  if (!isCurrent || !result.shownFailure) return formatNextCommand(`npx workshop test ${n}`, "shows your progress")

  const { id, title, doesNotLoad, location = `${workingFolderOf(stage)}/` } = result.shownFailure
  const test = bold(clip(`${id} ${title}`, 90))

  // Like `test --watch`, the overview does not give an experiment away.
  const discovered = readSpec(stage).rules.find(({ experimentFails }) => experimentFails?.includes(id))
  const goal = discovered
    ? `do the experiment at ${whereExperimentIs(discovered)} if you haven't yet, and make ${bold(id)} pass`
    : `make this test pass: ${test}`

  const task = doesNotLoad ? "make your files load" : goal
  const command = cyan(`npx workshop test ${scopeOf(stage, { id })} --watch`)
  const lines = [wrap(`Next: ${task}`, 6), `      in ${location}`, `      with ${command}`]

  const isOptional = exerciseTestedBy({ id })?.isRequired === false
  const nextStage = isOptional ? stageAfter(stage) : undefined
  if (nextStage) lines.push(formatHowToSkip(nextStage))
  return lines.join("\n")
}

const formatNextCommand = (command: string, purpose: string): string => `Next: ${cyan(command)} ${dim(purpose)}`
