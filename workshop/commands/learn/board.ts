import { isComplete, passedOf, splitCore, formatProgress } from "../../course/core.ts"
import { chosenRoute, stagesOnRoute } from "../../course/routes.ts"
import { readSpec } from "../../course/spec.ts"
import { savedResult } from "../../run/saved-results.ts"
import { currentStage, isDone, isStarted } from "../../run/progress.ts"
import { stages, type Stage } from "../../course/stages.ts"
import { workingFolderOf } from "../../course/project-files.ts"
import { languageFor } from "../../run/language.ts"
import { formatChallengesWon } from "../results/challenges.ts"
import { formatFirstStep } from "./start.ts"
import { bold, clip, cyan, dim, formatList, green, mark, wrap, yellow } from "../../lib/text/style.ts"

/** `workshop` without a command: shows the saved results and the next step. It does not run a suite. */
export function board(): string {
  const current = currentStage()
  const lines = stagesOnRoute().map((stage) => {
    const started = isStarted(stage)
    const sign = stage === current ? mark.next : isDone(stage) ? mark.pass : mark.todo
    const number = String(stage.n).padStart(2)
    const title = stage.title.padEnd(18)
    const state = [formatState(stage, started), formatChallengesWon(stage)].filter(Boolean).join("  ")
    return `${sign} ${number}  ${stage === current ? bold(title) : title} ${wrap(state, 25)}`.trimEnd()
  })
  const started = current !== undefined && isStarted(current)
  const title = bold("Raft, in eleven projects") + (chosenRoute() === "raft-first" ? dim(" · Raft first") : "")
  const below = ["", formatNextStep(current, started), "", ...offers()]
  const whole = ["", title, "", ...lines, ...below].join("\n")
  const fits = !process.stdout.isTTY || whole.split("\n").length < (process.stdout.rows || Infinity)
  return fits ? whole : ["", title, "", ...withoutUnstarted(lines, current), ...below].join("\n")
}

/**
 * On a small screen, the projects that are still to come share one line, so that the current one does not scroll away.
 */
function withoutUnstarted(lines: readonly string[], current: Stage | undefined): readonly string[] {
  const route = stagesOnRoute()
  const later = route.filter((stage) => stage !== current && !isStarted(stage))
  const kept = lines.filter((_, i) => !later.some((stage) => stage === route[i]))
  return later.length === 0 ? kept : [...kept, dim(`      not started: ${formatList(later)}`)]
}

/** They come after the next step, which needs none of them. "Raft first" is on offer until Raft is begun. */
function offers(): readonly string[] {
  const started = stages.filter((stage) => isStarted(stage))
  const isNew = started.length === 0
  const isRaftFirst = chosenRoute() === "raft-first"
  const all = [
    [isNew, "New to Raft?", `${cyan("docs/learn/introduction.md")} ${dim("takes twenty minutes")}`],
    [isNew && isRaftFirst, "Prefer the whole course?", cyan("npx workshop start --route whole")],
    [
      !isRaftFirst && started.every(({ n }) => n < 4),
      "Want to build Raft first?",
      cyan("npx workshop start --route raft-first"),
    ],
  ] as const
  return all.filter(([applies]) => applies).map(([, question, answer]) => `${question.padEnd(25)} ${answer}`)
}

function formatState(stage: Stage, started: boolean): string {
  const result = savedResult(stage)
  if (!started && (!result || result.stale)) return ""
  if (!result) return yellow("started, not tested yet")
  const on = result.on !== "mine" ? dim(" with our earlier projects") : ""
  const standing = splitCore(readSpec(stage), result.checks)
  if (isDone(stage) && !isComplete(standing.core)) return green("done") // its files are again those that passed
  if (isDone(stage)) {
    return green(formatProgress(standing)) + on + (result.stale ? dim(" (before your last changes)") : "")
  }
  const isMixed = result.fingerprint === "" && !result.isEdited
  const stale = !result.stale ? "" : yellow(isMixed ? " (some checks not run yet)" : " (changed since last run)")
  if (isComplete(standing.core)) return green(formatProgress(standing)) + on + stale
  if (!started && passedOf(result.checks) === 0) return ""
  return `${formatProgress(standing)}${on}${stale}`
}

function formatNextStep(stage: Stage | undefined, started: boolean): string {
  if (!stage) {
    return `${green("Every project in this version is done.")} Where to go from here: ${cyan("docs/learn/after.md")}`
  }
  const n = String(stage.n)
  const result = savedResult(stage)
  if (!started && languageFor(stage)) {
    return `Next: ${cyan(`npx workshop start ${n}`)} ${dim(`starts this project in ${languageFor(stage) ?? ""}`)}`
  }
  if (!started) return `${bold(`Your first step in project ${n}`)}\n\n${formatFirstStep(stage)}`
  // After a run of some checks, their failure is still the next thing to mend.
  const isCurrent = result !== undefined && (result.fingerprint === "" ? !result.isEdited : !result.stale)
  if (!isCurrent || !result.next) return `Next: ${cyan(`npx workshop test ${n}`)} ${dim("shows your progress")}`
  const { id, title, doesNotLoad, place = `${workingFolderOf(stage)}/` } = result.next
  const task = doesNotLoad ? "make your files load" : `make this check pass: ${bold(clip(`${id} ${title}`, 90))}`
  return wrap(`Next: ${task}`, 6) + `\n      in ${place}\n      with ${cyan(`npx workshop test ${n} --watch`)}`
}
