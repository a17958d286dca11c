/** Loads the Raft of `search --project 11`, and finds out which of its chapters the search is about. */
import type { Property, Raft, RaftUnderTest } from "../../../projects/08-testing/contract.ts"
import { isAvailable } from "../../course/sealed/kit-commands.ts"
import { requireReference } from "../../course/sealed/kit-info.ts"
import { formatProjects, fullStage, stagesOfWholeRaft } from "../../course/stages.ts"
import type { CodeOwner } from "../../course/whose.ts"
import { formatList, formatNumbered } from "../../lib/text/list.ts"
import {
  codeSourceForTool,
  findSubject,
  referenceSource,
  type CodeSource,
} from "../../test-runner/compile/code-source.ts"
import { describeUnwritten, type Fallback } from "../../test-runner/compile/fallbacks.ts"
import { StudentFiles } from "../../test-runner/compile/student-files.ts"
import { describeWorkToFinish } from "../../test-runner/progress/own-code.ts"
import { UnfinishedWork } from "../../test-runner/progress/progress.ts"
import { fallbacksFor, loadFullRaft, loadRaft } from "../loader/loader.ts"
import { forChapters, fuzzedChapters, type FuzzedChapter } from "../requests/chapters.ts"
import { withFrozenInput } from "../wrappers/wrap-raft.ts"

/** `ChosenRaft` explains these fields. */
interface LoadedChapters {
  readonly raft: Raft & Pick<RaftUnderTest, "consensus">
  readonly label: string
  readonly advice: string
  readonly moreProperties: readonly Property[]
  readonly defaults: { readonly servers: number; readonly schedules: number }
}

/** The mistakes of the chapters' experiments show within a few hundred schedules. */
const schedulesPerChapter = 2_000

/** Whether `as-raft.ts` calls an export. Its bundle also has a server and the other chapters, which never run. */
export function isRunByLab({ project, name }: Fallback): boolean {
  if (project === fullStage.n) return fuzzedChapters.some((chapter) => chapter.name === name)
  return stagesOfWholeRaft.some(({ n }) => n === project)
}

/**
 * @param subject  `mine`, `reference` or a folder
 * @throws UnfinishedWork if the reference solution would replace work that is begun, or would run in all three chapters
 */
export async function loadChapters(subject: string, on: CodeOwner | undefined): Promise<LoadedChapters> {
  const source = codeSourceForTool(findSubject(subject, fullStage), fullStage, on)
  const chapters = await writtenChapters(source)
  if (chapters.length < fuzzedChapters.length) requireReference([fullStage])

  const loaded = await loadFullRaft(source)
  const fallbacks = fallbacksFor(loaded).filter(isRunByLab)
  const toFinish = await describeWorkToFinish({ source, stages: [...stagesOfWholeRaft, fullStage], fallbacks })
  if (toFinish !== undefined) throw new UnfinishedWork(toFinish)
  if (chapters.length === 0) throw new UnfinishedWork(noChapterWritten)

  const { raft, moreProperties } = forChapters(withFrozenInput(loaded), chapters)
  const { consensus } = await loadRaft(referenceSource) // only a simulation would call it
  const below = fallbacks.filter(({ project }) => project !== fullStage.n)
  return {
    raft: { ...raft, consensus },
    label: describeChapters(subject, chapters, on) + describeUnwritten(below),
    advice: describeLimits(chapters),
    moreProperties,
    defaults: {
      servers: Math.max(...chapters.map(({ servers }) => servers)),
      schedules: schedulesPerChapter * chapters.length,
    },
  }
}

const noChapterWritten =
  `--project 11 searches ${formatNumbered("chapter", fuzzedChapters)}, and none of them is written yet, so the ` +
  "reference solution would run instead. To run that, use --subject reference"

/** The chapters that no longer call `notImplemented`. */
async function writtenChapters({ referenceProjects, sourceRoot }: CodeSource): Promise<readonly FuzzedChapter[]> {
  if (referenceProjects.includes(fullStage.n)) return fuzzedChapters

  const all = await new StudentFiles(sourceRoot).studentExports(fullStage)
  return fuzzedChapters.filter((chapter) =>
    all.some(({ name, state }) => name === chapter.name && state === "finished"),
  )
}

function describeChapters(subject: string, chapters: readonly FuzzedChapter[], on: CodeOwner | undefined): string {
  const names = formatList(chapters.map(({ name }) => name))
  const which = `${formatNumbered("chapter", chapters)} (${names})`
  if (subject === "reference") return `the reference solution to ${which}`

  const onReference =
    on === "reference" ? `, built on the reference solution to ${formatProjects(stagesOfWholeRaft)}` : ""
  return (subject === "mine" ? `your ${which}` : `${which} in ${subject}`) + onReference
}

function describeLimits(chapters: readonly FuzzedChapter[]): string {
  const limits = chapters.map(({ limit }) => limit).join("; ")
  const warning = `That proves little, since this search looks only for safety violations in simple cases: ${limits}.`

  const commands = chapters.map(({ tests }) => `npx workshop test ${tests}`).filter((command) => isAvailable(command))
  return commands.length === 0 ? warning : `${warning} The tests check much more: ${formatList(commands)}`
}
