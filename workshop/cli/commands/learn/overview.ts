/**
 * The overview, which `workshop` prints without a command: the student's progress in each project, and their next step.
 */
import { courseTitle } from "../../../web/navigation.ts"
import { isComplete, splitRequired, formatProgress } from "../../../course/required.ts"
import { skippedProjects } from "../../../course/skipped-projects.ts"
import { isAvailable } from "../../../course/sealed/kit-commands.ts"
import { hasReference, kit } from "../../../course/sealed/kit-info.ts"
import { readSpec } from "../../../course/spec.ts"
import { savedResult } from "../../../test-runner/progress/saved-results.ts"
import {
  chosenStage,
  currentStage,
  hasStartedNothing,
  isDone,
  isStarted,
  lastEditedStage,
} from "../../../test-runner/progress/progress.ts"
import { planningStage, stages, type Stage } from "../../../course/stages.ts"
import { languageFor } from "../../../test-runner/progress/language.ts"
import { formatChallengesWon, formatOpenTicket } from "../../report/challenges.ts"
import { formatCompletion } from "../../report/completion.ts"
import { formatCourseEnd } from "../../report/course-end.ts"
import { formatFirstStep } from "./start.ts"
import { bold, cyan, dim, formatList, green, icon, wrap, yellow } from "../../../lib/text/style.ts"
import { daysOfStep, daysPage, eveningsPage, pageOfDay } from "../../../course/days.ts"
import { findStoppingPoint, type StoppingPoint } from "../../../test-runner/diagnosis/stopping-point.ts"
import { formatHowToResume } from "../../report/resume.ts"
import { reviewOf } from "../../../course/reviews.ts"
import { formatOwnServerOffer, isOwnServerDue } from "../../report/own-server.ts"
import { isOwnRepository, shownPath } from "../../../lib/roots.ts"

/** The width of the overview's left column. */
const labelWidth = 25

/** The width of the column of days, with the gap after it. */
const daysWidth = 10

/** `workshop` without a command: shows the saved results and the next step. It does not run a suite. */
export function overview(): string {
  const current = currentStage()
  const skipped = skippedProjects().filter((stage) => stage !== current)
  const rows = stages.map((stage) => formatRow(stage, stage === current, skipped.includes(stage)))
  const point = current && isStarted(current) ? findStoppingPoint(current) : undefined
  const title = bold(courseTitle)
  const pointers = [...formatPages(current, point), ...formatSuggestions(current)]
  const footer = ["", formatNextStep(current, point), "", ...pointers]

  const whole = ["", title, "", ...rows, ...footer].join("\n")
  const fits = !process.stdout.isTTY || whole.split("\n").length < (process.stdout.rows || Infinity)
  if (fits) return whole

  return [title, ...withoutUnstarted(rows, current), ...footer].join("\n")
}

function formatRow(stage: Stage, isCurrent: boolean, isSkipped: boolean): string {
  const number = String(stage.n).padStart(2)
  const title = stage.title.padEnd(18)
  const progress = isSkipped ? dim("skipped") : formatState(stage, isStarted(stage))
  const state = [progress, formatChallengesWon(stage)].filter(Boolean).join("  ")

  const label = `${iconFor(stage, isCurrent)} ${number}  ${isCurrent ? bold(title) : title}`
  const days = describeDays(stage)
  const gap = " ".repeat(daysWidth - days.length)
  return `${label} ${dim(days)}${gap}${wrap(state, labelWidth + daysWidth)}`.trimEnd()
}

function describeDays({ days }: Stage): string {
  if (days.length === 0) return "later"
  return `${days.length === 1 ? "day" : "days"} ${days.join("–")}`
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
  const later = stages.filter((stage) => stage !== current && !isStarted(stage))
  const kept = lines.filter((_, i) => !later.some((stage) => stage === stages[i]))
  return later.length === 0 ? kept : [...kept, dim(`      not started: ${formatList(later)}`)]
}

const formatSuggestion = (question: string, answer: string): string => `${question.padEnd(labelWidth)} ${answer}`

/** The pages to go on with: the review of a project that has just been finished, the lesson, and the timetable. */
function formatPages(current: Stage | undefined, point: StoppingPoint | undefined): readonly string[] {
  if (!current) return []

  const lastEdited = lastEditedStage()
  const finished = lastEdited && lastEdited !== current && isDone(lastEdited) ? lastEdited : undefined
  const review = finished && reviewOf(finished)
  const lesson = point && (point.step ?? readSpec(current)).path

  const lines: string[] = []
  if (review) lines.push(formatSuggestion(`The review of project ${finished.n}:`, cyan(shownPath(review))))
  if (finished) lines.push(...formatOpenTicket(finished))
  if (lesson) lines.push(formatSuggestion("The lesson:", cyan(lesson)))

  const step = point ? point.step?.numberedStep : "1"
  const beginsSecondDay = Number(step) === current.firstStepOfSecondDay
  const dayOfFinished = beginsSecondDay ? current.days[0] : finished?.days.at(-1)
  return [...lines, ...formatTimetable(daysOfStep(current, step), dayOfFinished)]
}

/**
 * Points to the page of the student's day. Only the evenings cover the projects after day 4.
 * @param dayOfFinished  the day of the work that has just been finished. A day goes on after its last test has passed
 */
function formatTimetable(days: readonly number[], dayOfFinished: number | undefined): readonly string[] {
  if (hasStartedNothing()) {
    return [formatSuggestion("Five days, or evenings?", `${cyan(daysPage)} or ${cyan(eveningsPage)}`)]
  }

  const evenings = formatSuggestion("A plan for your evenings:", cyan(eveningsPage))
  const plans = days.map((day) => formatSuggestion(`The plan for day ${day}:`, cyan(pageOfDay(day))))
  const ahead = plans.length > 0 ? plans : [evenings]
  if (dayOfFinished === undefined || days.includes(dayOfFinished)) return ahead

  return [formatSuggestion(`The rest of day ${dayOfFinished}:`, cyan(pageOfDay(dayOfFinished))), ...ahead]
}

/** Suggests the book, and to a beginner also the introduction, the tutor and a way past the warm-up. */
function formatSuggestions(current: Stage | undefined): readonly string[] {
  const lines: string[] = []
  const suggest = (question: string, answer: string) => lines.push(formatSuggestion(question, answer))

  suggest("Read it in your browser:", cyan("npx workshop book"))
  if (hasStartedNothing()) {
    suggest("New to Raft?", `${cyan("docs/learn/introduction.md")} ${dim("takes twenty minutes")}`)

    // The tutor belongs in the repository that the student will work in.
    if (kit || isOwnRepository) {
      suggest("Using a coding assistant?", `${cyan("npx workshop tutor")} ${dim("asks it to teach, not to solve")}`)
    } else {
      suggest("Studying on your own?", `${cyan("npx workshop init ../my-raft")} ${dim("makes your own repository")}`)
    }
  }
  if (canSkipWarmUp(current)) suggest("Want to skip the warm-up?", cyan("npx workshop start 4"))

  return lines
}

/** Raft builds on project 3, so a student cannot skip it in a kit that lacks its reference solution. */
function canSkipWarmUp(current: Stage | undefined): boolean {
  const hasBegunRaft = stages.some((stage) => stage.kind !== "warm-up" && isStarted(stage))
  return current?.kind === "warm-up" && !hasBegunRaft && hasReference(planningStage)
}

function formatState(stage: Stage, started: boolean): string {
  const result = savedResult(stage)
  if (!started && (!result || result.stale)) return ""
  if (!result) return isAvailable("npx workshop test") ? yellow("started, not tested yet") : "started"

  const on = result.on !== "mine" ? dim(", built on the reference") : ""
  const progress = splitRequired(readSpec(stage), result.tests)
  // The last run failed, but the student has since restored files that passed.
  if (isDone(stage) && !isComplete(progress.required)) return green("done")

  // The fingerprint is empty if the results do not all come from one version of the files.
  const isPartialRun = result.fingerprint === "" && !result.isEdited
  if (isDone(stage)) {
    const hasChanged = result.stale && !isPartialRun
    return green(formatProgress(progress)) + on + (hasChanged ? dim(" (before your last changes)") : "")
  }

  const whyStale = isPartialRun ? " (some tests not run yet)" : " (changed since last run)"
  const stale = result.stale ? yellow(whyStale) : ""
  if (isComplete(progress.required)) return green(formatProgress(progress)) + on + stale
  if (!started) return "" // only tests of provided code can have passed
  return `${formatProgress(progress)}${on}${stale}`
}

/** @param point  where the student stopped, if they have started the project */
function formatNextStep(stage: Stage | undefined, point: StoppingPoint | undefined): string {
  if (!stage) return wrap(formatCourseEnd(), 0)
  if (isOwnServerDue(stage)) return formatOwnServerOffer(stage)

  const isBackInFinished = stage === chosenStage() && isDone(stage) && point?.kind === "nothing open"
  if (isBackInFinished) return formatCompletion(stage, undefined)
  if (point) return formatHowToResume(stage, point)

  const language = languageFor(stage)
  if (!language) return bold(`Your first step in project ${stage.n}`) + `\n\n${formatFirstStep(stage)}`

  const command = cyan(`npx workshop start ${stage.n}`)
  return `Next: ${command} ` + dim(`starts this project in ${language}`)
}
