/** The work behind `workshop together`: runs the fuzzer on clusters whose servers come from different students. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { makeTempFolder, removeTempFolder } from "#host/temp-folders"
import { withCleanUp } from "../../lib/clean-up.ts"
import { withElapsedTime } from "../../lib/text/output.ts"
import { isInAnotherLanguage } from "../../course/project-files.ts"
import { electionStage, raftStages, stagesOfWholeRaft } from "../../course/stages.ts"
import { bundleText, bundleProject } from "../../test-runner/bundle/bundle.ts"
import { codeSourceForTool, referenceSource, subjectFromFiles } from "../../test-runner/compile/code-source.ts"
import { requireOwnCode } from "../../test-runner/progress/own-code.ts"
import { isStarted, UnfinishedWork } from "../../test-runner/progress/progress.ts"
import { isolateBundler } from "../../test-runner/sandbox/isolate-bundler.ts"
import { readProjects } from "../grade/collect/read-submission.ts"
import type { FoundWork } from "../grade/collect/source.ts"
import { openUpload } from "../grade/collect/upload-contents.ts"
import { listUpload } from "../grade/collect/upload.ts"
import type { ProjectFiles } from "../grade/facts/facts.ts"
import type { SafetyId } from "../../course/safety.ts"
import { describeTooLittle } from "../../raft/under-test/enough-tested.ts"
import { startSafetyTests } from "./safety-tests.ts"
import { runTrial, type TrialLimits, type TrialResult } from "./run-trial.ts"

/** The result for a student's server: what the fuzzer or a safety test has found, or why they did not run. */
export interface StudentOutcome {
  readonly student: string
  readonly verdict: TrialResult | NoSearch | { readonly kind: "unsafe"; readonly test: SafetyId }
}

type NoSearch = "cannot be read" | "not started" | "not finished" | "does not load" | typeof inAnotherLanguage

/** The verdict for a Raft in Python or Go. The sandbox cannot run an interpreter or a compiler. */
export const inAnotherLanguage = "not tried, since this command can run only TypeScript"

/** Says what has never happened, if the fuzzer has found nothing but has tested too little. */
export function tooLittleIn(verdict: StudentOutcome["verdict"]): string | undefined {
  if (typeof verdict === "string" || verdict.kind !== "no violation") return undefined
  return describeTooLittle({ never: verdict.never, tries: { unit: "schedule", count: verdict.schedules } })
}

export const isPass = (verdict: StudentOutcome["verdict"]): boolean =>
  typeof verdict !== "string" && verdict.kind === "no violation" && tooLittleIn(verdict) === undefined

/** The result for a cluster that has only students' servers. */
interface ClassOutcome extends Pick<StudentOutcome, "verdict"> {
  readonly members: readonly string[]
}

/** The maximum cluster size. More servers make the fuzzer slower. */
const maxServers = 9

/**
 * Tests each student's Raft in a cluster with two servers that run the reference Raft, and with the safety tests. Then
 * combines all those that passed into as few clusters as possible.
 */
export async function tryTogether(
  submissions: readonly FoundWork[],
  limits: TrialLimits,
  onOutcome: (outcome: StudentOutcome) => void,
): Promise<readonly ClassOutcome[]> {
  await isolateBundler()

  return await withCleanUp(async (after) => {
    const folder = makeTempFolder("together")
    after(() => removeTempFolder(folder))

    const program = join(folder, "trial.mjs")
    const { outputFiles } = await bundleText(referenceSource, 'import "./workshop/teach/together/trial.ts"', {})
    writeFileSync(program, outputFiles[0]?.text ?? "")

    const findUnsafe = startSafetyTests(after)

    // The fuzzer comes first, since a counterexample gives the class more to discuss than a test's id.
    async function judge({ module, files }: StudentRaft): Promise<StudentOutcome["verdict"]> {
      const verdict = await runTrial(program, [module, null, null], limits)
      const test = isPass(verdict) ? await findUnsafe(files) : undefined
      return test === undefined ? verdict : { kind: "unsafe", test }
    }

    const passed: { student: string; module: string }[] = []
    for (const [i, submission] of submissions.entries()) {
      const student = describeAuthors(submission, submissions)
      const raft = await bundleRaft(submission, join(folder, String(i)))
      const verdict = typeof raft === "string" ? raft : await withElapsedTime(student, judge(raft))
      onOutcome({ student, verdict })
      if (typeof raft !== "string" && isPass(verdict)) passed.push({ student, module: raft.module })
    }

    if (passed.length < 2) return []

    const outcomes: ClassOutcome[] = []
    for (const members of splitIntoClusters(passed)) {
      const modules = members.map(({ module }) => module)
      const verdict = await withElapsedTime(`a cluster of ${members.length}`, runTrial(program, modules, limits))
      outcomes.push({ members: members.map(({ student }) => student), verdict })
    }
    return outcomes
  })
}

/**
 * Splits the servers into as few clusters as possible. The clusters' sizes differ by at most one, so that nobody is
 * left alone in the last cluster.
 */
export function splitIntoClusters<T>(servers: readonly T[]): readonly (readonly T[])[] {
  const clusters = Math.ceil(servers.length / maxServers)
  const startOf = (cluster: number): number => Math.ceil((cluster * servers.length) / clusters)
  return Array.from({ length: clusters }, (_, i) => servers.slice(startOf(i), startOf(i + 1)))
}

/**
 * Returns the names of a submission's authors, as in `Ann & Bo 2`. The page is shown to the class, so students who have
 * the same name get a number, and their ids are not shown.
 */
function describeAuthors(submission: FoundWork, all: readonly FoundWork[]): string {
  const names = submission.authors.map((author) => {
    const namesakes = all.flatMap(({ authors }) => authors).filter(({ student }) => student === author.student)
    return namesakes.length === 1 ? author.student : `${author.student} ${namesakes.indexOf(author) + 1}`
  })
  return names.join(" & ")
}

interface StudentRaft {
  /** The path of its bundle. */
  readonly module: string
  readonly files: ProjectFiles
}

/** Bundles a student's projects 3 to 7 as `grade` does, but every function that is not begun falls back. */
async function bundleRaft(submission: FoundWork, folder: string): Promise<StudentRaft | NoSearch> {
  const upload = openUpload(listUpload(submission.folder))
  const { files } = readProjects(submission, upload, stagesOfWholeRaft)
  const mayHideWork = upload.unreadable.length > 0 || submission.incomplete !== undefined

  return await withCleanUp(async (after): Promise<StudentRaft | NoSearch> => {
    const subject = subjectFromFiles("a submission", electionStage, files)
    after(() => removeTempFolder(subject.sourceRoot))

    if (!isStarted(electionStage, subject.sourceRoot)) return mayHideWork ? "cannot be read" : "not started"

    const usesOtherLanguage = raftStages.some((stage) => isInAnotherLanguage(stage, subject.sourceRoot))
    if (usesOtherLanguage) return inAnotherLanguage

    const source = codeSourceForTool(subject, electionStage, undefined)
    const { module, fallbacks } = await bundleProject(electionStage, source, folder, { isSandboxed: true })
    await requireOwnCode({ source, stages: stagesOfWholeRaft, fallbacks }, "--subject")
    return { module, files }
  }).catch((error: unknown) => (error instanceof UnfinishedWork ? "not finished" : "does not load"))
}
