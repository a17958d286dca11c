/** Tells a learner whose code a project's checks use besides the project itself. `run/stand-ins.ts` decides that. */
import { posix } from "node:path"
import { skippedProjects } from "../../course/routes.ts"
import { hasReference, kit } from "../../course/sealed/kit-info.ts"
import { changedFiles } from "../../course/skeletons.ts"
import { readSpec } from "../../course/spec.ts"
import { folder, type Stage, formatProjects } from "../../course/stages.ts"
import { cyan, dim, formatList, wrap, yellow } from "../../lib/text/style.ts"
import type { CodeSource } from "../../run/code-source.ts"
import { partsOf } from "../../run/compile/parts.ts"
import { isDone, isStarted } from "../../run/progress.ts"
import { laterProjects, projectsInUse } from "../../run/stand-ins.ts"

/** Wrapped lines: first the warnings, which have a mark, and then what is as it should be. */
export async function describeWhoseCode(source: CodeSource, stage: Stage): Promise<readonly string[]> {
  const warnings = [describeMissing(stage), describeUnfinished(stage)].flat()
  const notes = [describeLater(stage), describeHeldBack(source), await describeParts(stage)].flat()
  return [...warnings.map((text) => `${yellow("!")} ${wrap(text, 2)}`), ...notes.map((text) => dim(wrap(text, 0)))]
}

function describeMissing(stage: Stage): readonly string[] {
  const missing = laterProjects(stage).filter((each) => !hasReference(each))
  if (missing.length === 0) return []
  const them = missing.length === 1 ? "it" : "them"
  return [
    `This project needs ${formatProjects(missing)}, and this kit does not have our code for ${them}. Finish ${them} first, or ask your instructor to release ours.`,
  ]
}

/** In a kit without suites, no one knows which projects are done. */
function describeUnfinished(stage: Stage): readonly string[] {
  const unfinished = projectsInUse(stage).filter((each) => !isDone(each))
  if (unfinished.length === 0) return []
  const [are, them] = unfinished.length === 1 ? ["is", "it"] : ["are", "them"]
  const uses = `This project uses your ${formatProjects(unfinished)}`
  if (kit?.suites === false) return [`${uses}.`]
  if (!unfinished.every(hasReference)) return [`${uses}, which ${are} not done yet.`]
  const command = cyan(`npx workshop test ${stage.n} --on ours`)
  return [
    `${uses}, which ${are} not done yet. Anything you have not written in ${them} is taken from our solution.\nTo use only our versions: ${command}`,
  ]
}

function describeLater(stage: Stage): readonly string[] {
  const isExpected = (each: Stage): boolean => isStarted(each) || !skippedProjects().includes(each.n)
  const ours = laterProjects(stage).filter(hasReference).filter(isExpected)
  return ours.length === 0 ? [] : [describeOurs(ours)]
}

export const describeOurs = (ours: readonly Stage[]): string =>
  `This project uses our ${formatProjects(ours)} until ${ours.length === 1 ? "yours is" : "yours are"} done.`

function describeHeldBack({ heldBack = [] }: CodeSource): readonly string[] {
  const files = heldBack.map((path) => posix.relative("projects", path))
  return files.length === 0
    ? []
    : [`This project uses our code for what is optional in ${formatList(files)} until yours passes.`]
}

/** Only for a learner who has begun something that the checks of a core leave out. */
async function describeParts(stage: Stage): Promise<readonly string[]> {
  const { isChoice } = readSpec(stage)
  const changed = changedFiles(stage)
  const begun = (await partsOf(stage)).filter(
    ({ file, isWholeFile }) => isWholeFile && changed.includes(`${folder("projects", stage)}/${file}`),
  )
  if (new Set(begun.map(({ group }) => group)).size < (isChoice ? 2 : 1)) return []
  const [checks, others] = isChoice ? ["Each chapter's", "the other chapters"] : ["The core's", "the optional parts"]
  return hasReference(stage)
    ? [`${checks} checks use our code for ${others}.`]
    : [`This kit does not have our code for ${others}, so a mistake there can also fail other checks.`]
}
