import { withCleanUp } from "../../lib/clean-up.ts"
import { importedStages, languageOf } from "../../course/project-files.ts"
import { requireReference, requireSuites } from "../../course/sealed/kit-info.ts"
import { folder, stages, type Stage, titleOf } from "../../course/stages.ts"
import { print, progressLine } from "../../lib/text/output.ts"
import { bold, count, cyan, dim, green, mark, wrap, formatSome } from "../../lib/text/style.ts"
import type { Whose } from "../../course/whose.ts"
import { doesNotLoad, failuresOf, nextToFix, type CheckOutcome, type SuiteOutcome, isWrong } from "../../run/outcome.ts"
import { projectsInUse } from "../../run/stand-ins.ts"
import { TestSession } from "../../run/test-session.ts"
import { formatSummary } from "../results/report.ts"
import { formatFirstFailure } from "../results/failure.ts"
import { formatNumbered } from "../../lib/text/list.ts"
import { namedStage } from "../../run/progress.ts"

/**
 * `workshop blame`: finds the faulty project by testing with the student's earlier projects, then with ours. True if
 * the suite passes.
 */
export async function blame(stageText: string): Promise<boolean> {
  const stage = namedStage(stageText)
  const language = languageOf(stage)
  requireSuites()
  requireReference(importedStages(stage))
  const earlier = projectsInUse(stage)
  print(`${bold(titleOf(stage))} ${dim("(whose fault?)")}\n`)
  const own = await run(stage, "mine", earlier.length === 0 ? "itself" : "with your earlier projects")
  const failed = failuresOf(own)
  if (failed.length === 0) {
    print(green(`\nNo bug found: project ${stage.n} passes with your own earlier projects.`))
    print("As in `test`, ours is used for what you have not written.")
    return true
  }
  if (language !== undefined) {
    // A project in another language is a single program that contains the earlier projects, so we cannot swap in ours.
    const before = stages.filter((each) => each.n < stage.n && languageOf(each) === language)
    print((await findEarlierMistake(stage, before, "")) ?? describeOwnMistake(stage, own))
    return false
  }
  const onOurs =
    failed.some(isWrong) && earlier.length > 0 ? await run(stage, "ours", "with our earlier projects") : own
  const still = failuresOf(onOurs)
  const fixed = failed.filter(({ id }) => !still.some((check) => check.id === id))
  if (fixed.length === 0) {
    print(describeOwnMistake(stage, onOurs))
  } else {
    const helps = describeFixedChecks(fixed)
    print((await findEarlierMistake(stage, earlier, helps)) ?? describeSuiteGap(stage, earlier, helps))
  }
  return false
}

async function run(stage: Stage, on: Whose, what: string): Promise<SuiteOutcome> {
  const progress = progressLine()
  let done = 0
  const onCheck = (): void => {
    progress.show(() => `  … ${count(++done, "check")} so far`)
  }
  const outcome = await withCleanUp((after) =>
    new TestSession(after, stage, { subject: "mine", on, isLight: false }).run(
      { onCheck },
      { seed: null, only: [], isTrial: on === "ours" },
    ),
  )
  progress.clear()
  const sign = failuresOf(outcome).length === 0 ? mark.pass : mark.fail
  print(`  ${sign} ${`project ${stage.n} ${what}`.padEnd(42)} ${formatSummary(outcome)}`)
  return outcome
}

function describeOwnMistake(stage: Stage, outcome: SuiteOutcome): string {
  const what = doesNotLoad(outcome) ? "Its files do not load:" : "The first failing check:"
  const { n } = stage
  const whose = failuresOf(outcome).some(isWrong)
    ? `The bug is in project ${n} itself.`
    : `Project ${n} is not finished.`
  const verdict = bold(`\n${whose} ${what}`)
  return [verdict, formatFirstFailure(outcome), formatNextStep(stage)].join("\n\n")
}

function describeFixedChecks(fixed: readonly CheckOutcome[]): string {
  return `With our earlier projects, ${formatSome(fixed.map(({ id }) => id))} ${fixed.length === 1 ? "passes" : "pass"}.`
}

/**
 * Runs the suites of the earlier projects until one fails. `helps` describes which checks pass with our earlier
 * projects, if known.
 */
async function findEarlierMistake(stage: Stage, earlier: readonly Stage[], helps: string): Promise<string | undefined> {
  for (const each of earlier) {
    const outcome = await run(each, "mine", "itself")
    // Unwritten functions were filled in with ours.
    const wrong = { ...outcome, checks: failuresOf(outcome).filter(isWrong) }
    const first = nextToFix(wrong)
    if (!first) continue
    const rules = formatNumbered("rule", first.rules.map(String))
    const where = doesNotLoad(outcome) ? ": its files do not load" : `, ${rules}: its own check ${first.id} also fails`
    const verdict = `\n${bold(`The bug is in your project ${each.n}.`)} ${helps}`
    return [
      wrap(verdict, 0),
      bold(`Look at project ${each.n}${where}.`),
      formatFirstFailure(wrong),
      formatNextStep(each, helps === "" ? undefined : stage),
    ].join("\n\n")
  }
  return undefined
}

function describeSuiteGap(stage: Stage, earlier: readonly Stage[], helps: string): string {
  const folders = [...earlier, stage].map((each) => folder("projects", each)).join(", ")
  const hole = `\n${helps} However, your earlier projects pass their own suites. Either there is a gap in our suites, or your project ${stage.n} relies on something that the spec leaves open. Please report this and include your ${folders}.`
  return [wrap(hole, 0), formatNextStep(stage, stage)].join("\n\n")
}

/** @param failing  the project whose suite failed. It can be tested with our earlier projects for now */
function formatNextStep(stage: Stage, failing?: Stage): string {
  const test = (each: Stage, on = ""): string => cyan(`npx workshop test ${each.n}${on}`)
  const onOurs = failing ? `, or continue with ours:\n      ${test(failing, " --on ours")}` : ""
  return `Next: ${test(stage)}${onOurs}`
}
