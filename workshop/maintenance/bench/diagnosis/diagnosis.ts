/**
 * Measures whether the first failure that `test` shows leads to the mistake. Each planted bug has a known rule and a
 * known location, so we can check whether the failure names them.
 */
import { createHash } from "node:crypto"
import { availableParallelism } from "node:os"
import { removeTempFolder } from "#host/temp-folders"
import { raftStages, stages, type Stage } from "../../../course/stages.ts"
import { withCleanUp } from "../../../lib/clean-up.ts"
import { inParallel } from "../../../lib/concurrency.ts"
import { print, progressLine } from "../../../lib/text/output.ts"
import { loadMutants } from "../../../test-runner/bundle/load-mutants.ts"
import { SuiteRunner } from "../../../test-runner/run/suite-runner.ts"
import type { Bug } from "../../../test-runner/suite/mutants.ts"
import { median } from "../statistics.ts"
import { plant } from "./planted-work.ts"
import { requiredRulesOf, judgeDiagnosis, runRequiredTests, type Diagnosis } from "./judge.ts"
import { formatLocation } from "../../../lib/location.ts"

interface BugCase {
  readonly stage: Stage
  readonly bug: Bug
}

type DiagnosedBug = BugCase & Diagnosis

const storeStages = stages.filter(({ kind }) => kind === "store")
const otherStages = stages.filter(({ kind }) => kind !== "raft" && kind !== "store")

/**
 * How many bugs of each project are tried: `daily` for projects 4 to 7 in the short benchmark, `stores` for projects 10
 * and 11, and `weekly` for the other projects in the long benchmark.
 */
const sampleSizes = { daily: 12, stores: 100, weekly: 20 }

/** The short benchmark, on a sample of the planted bugs in projects 4 to 7. */
export async function measureDiagnosis(): Promise<void> {
  const bugCases = raftStages.flatMap((stage) => bugCasesOf(stage).slice(0, sampleSizes.daily))
  await measure("a sample of projects 4 to 7", bugCases)
}

/** The benchmark on a sample of the planted bugs in projects 10 and 11, with figures for each. */
export async function measureDiagnosisInStores(): Promise<void> {
  for (const stage of storeStages) {
    await measure(`a sample of project ${stage.n}`, bugCasesOf(stage).slice(0, sampleSizes.stores))
  }
}

/** The long benchmark, on all planted bugs in projects 4 to 7 and a sample of those in the other projects. */
export async function measureAllDiagnosis(): Promise<void> {
  await measure("projects 4 to 7", raftStages.flatMap(bugCasesOf))
  await measureDiagnosisInStores()

  const bugCases = otherStages.flatMap((stage) => bugCasesOf(stage).slice(0, sampleSizes.weekly))
  await measure("a sample of the other projects", bugCases)
}

/** A number that looks random, and does not change when other bugs are added. */
const hashOf = ({ id }: Bug): number => createHash("sha256").update(id).digest().readUInt32BE()

/**
 * Whether a bug is in the held-out half. The benchmark never prints which of these bugs it got wrong, so that nobody
 * tunes the failure report to them. Quote the figures for this half when you report results.
 */
const isHeldOut = (bug: Bug): boolean => hashOf(bug) % 2 === 1

/** The bugs that a student could make in a project's required code, shuffled. */
function bugCasesOf(stage: Stage): readonly BugCase[] {
  const isInGivenCode = ({ edits }: Bug): boolean => edits.some(({ file }) => file?.startsWith("given/"))
  return loadMutants(stage)
    .bugs.filter((bug) => requiredRulesOf(stage, bug).length > 0 && !isInGivenCode(bug))
    .toSorted((a, b) => hashOf(a) - hashOf(b))
    .map((bug) => ({ stage, bug }))
}

async function measure(label: string, bugCases: readonly BugCase[]): Promise<void> {
  const diagnoses = await diagnoseAll(bugCases)
  const heldOut = diagnoses.filter(({ bug }) => isHeldOut(bug))
  const listed = diagnoses.filter(({ bug }) => !isHeldOut(bug))

  for (const diagnosed of listed) if (!isRight(diagnosed)) print(formatMiss(diagnosed))
  print(`diagnosis, ${label}, the listed half: ${formatFigures(listed)}`)
  print(`diagnosis, ${label}, the other half: ${formatFigures(heldOut)}`)
}

async function diagnoseAll(bugCases: readonly BugCase[]): Promise<readonly DiagnosedBug[]> {
  const diagnoses = new Map<BugCase, DiagnosedBug>()
  const progress = progressLine()

  await withCleanUp(async (after) => {
    const runner = new SuiteRunner({ reuse: true })
    after(() => runner.close())

    await inParallel([...bugCases], availableParallelism(), async (bugCase) => {
      const { stage, bug } = bugCase
      const work = plant(stage, bug)
      const diagnosis = judgeDiagnosis(await runRequiredTests(runner, stage, bug, work), bug, work)
      removeTempFolder(work.subject.sourceRoot)

      // The required tests run the reference solution for the optional parts, so a bug in one of those fails no test.
      if (diagnosis) diagnoses.set(bugCase, { ...bugCase, ...diagnosis })
      progress.show(() => `${diagnoses.size} of ${bugCases.length} bugs`)
    })
  })

  progress.clear()
  return bugCases.flatMap((bugCase) => diagnoses.get(bugCase) ?? [])
}

const isRight = ({ isRuleRight, isFunctionShown, locationIs }: Diagnosis): boolean =>
  isRuleRight && isFunctionShown && locationIs !== "a wrong line" && locationIs !== "another file"

function formatMiss({ bug, test, rules, isRuleRight, isFunctionShown, location, locationIs }: DiagnosedBug): string {
  const rule = isRuleRight ? "right" : `[${rules.join(" ")}] for [${bug.breaks.join(" ")}]`
  const shown = isFunctionShown ? "shown" : "not shown"
  return `  ${bug.id}: ${test}; rule ${rule}; function ${shown}; ${locationIs} (${formatLocation(location)})`
}

function formatFigures(diagnoses: readonly Diagnosis[]): string {
  const share = (holds: (diagnosis: Diagnosis) => boolean): string => {
    const { length } = diagnoses.filter(holds)
    return `${length} (${Math.round((100 * length) / diagnoses.length)} %)`
  }
  const scenarioLengths = diagnoses.map(({ scenarioLength }) => scenarioLength)

  return [
    `${diagnoses.length} bugs`,
    `all right ${share(isRight)}`,
    `rule right ${share(({ isRuleRight }) => isRuleRight)}`,
    `faulty function shown ${share(({ isFunctionShown }) => isFunctionShown)}`,
    `among ${median(diagnoses.map(({ functionCount }) => functionCount))} functions`,
    `wrong function accused ${share(({ locationIs }) => locationIs === "a wrong line")}`,
    `another file named ${share(({ locationIs }) => locationIs === "another file")}`,
    `scenario of ${median(scenarioLengths)} lines (at most ${Math.max(...scenarioLengths)})`,
  ].join(", ")
}
