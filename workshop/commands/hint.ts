import { hintsSeen, savedResult, saveHintsSeen } from "../run/saved-results.ts"
import { namedStage } from "../run/progress.ts"
import { hintsPath, readSpec } from "../lib/spec.ts"
import { type Stage, titleOf } from "../lib/stages.ts"
import { bold, dim, wrap } from "../lib/text/style.ts"

export function hint(stageText: string | undefined): string {
  const stage = namedStage(stageText)
  return `${dim(titleOf(stage))}\n\n${nextHint(stage)}`
}

/** Returns a hint for the failing checks if possible, otherwise the next one in order. Once all have been shown, the last one repeats. */
export function nextHint(stage: Stage, failing = savedResult(stage)?.next): string {
  const { hints } = readSpec(stage)
  const group = failing?.split(".")[0]
  const last = hintsSeen(stage)
  const fitting = hints.findIndex((hint, i) => hint.group === group && i >= last) + 1
  const seen = fitting || Math.min(last + 1, hints.length)
  const hint = hints[seen - 1]
  if (!hint) return `The project ${stage.n} spec has no hints.`
  saveHintsSeen(stage, seen)
  const more = seen < hints.length ? `npx workshop hint ${stage.n} shows the next one` : `that was the last one`
  const title = bold(hint.title[0]?.toUpperCase() + hint.title.slice(1))
  const paragraphs = hint.body.split(/\n{2,}/).map((paragraph) => wrap(paragraph.replaceAll("\n", " "), 0))
  const others = dim(wrap(`${more}; all of them are in ${hintsPath(stage)}`, 0))
  return [`${title} ${dim(`(hint ${seen} of ${hints.length})`)}`, ...paragraphs, others].join("\n\n")
}
