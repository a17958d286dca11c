/**
 * Finds the code that a command or a page is asked to run: the student's, the reference solution, or the code in a
 * folder.
 */
import { exists } from "#host/files"
import { theirRaft } from "../../course/their-raft.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { absolutePath, rootOf } from "../../lib/roots.ts"
import { parseStage, raftStages, type Stage } from "../../course/stages.ts"
import {
  findSubject,
  codeSourceForTool,
  referenceSource,
  type CodeSource,
} from "../../test-runner/compile/code-source.ts"
import type { CodeOwner } from "../../course/whose.ts"
import { isStarted, NothingWritten, UnfinishedWork } from "../../test-runner/progress/progress.ts"
import { bundleServer } from "../../test-runner/bundle/bundle.ts"
import { codeSourceOf } from "../../test-runner/bundle/load-mutants.ts"
import { findBug } from "./changed-rafts.ts"
import { isUnwritten } from "../../course/unwritten.ts"
import { importedStages } from "../../course/imported-stages.ts"

/** The reference solutions, with a Raft in one file in place of project 7's. */
export const sourceWithRaft = (raftFile: string) => ({ ...referenceSource, sourceRoot: rootOf(raftFile), raftFile })

/**
 * Finds the code that a tool runs. The functions that the student has not written yet fall back to the reference.
 * @param name  `mine`, `reference`, `theirs` or a folder
 * @param last  the last project that is needed; the projects it uses are included
 * @throws NothingWritten if none of these projects has been started
 */
export function findCode(name: string, last: Stage, on: CodeOwner | undefined): CodeSource {
  if (name === theirRaft.subject) {
    if (!exists(absolutePath(theirRaft.copy))) {
      throw new UsageError(`${theirRaft.copy} is missing. Run: npx workshop hunt 7`)
    }
    return sourceWithRaft(theirRaft.copy)
  }

  const subject = findSubject(name, last)
  const source = codeSourceForTool(subject, last, on)

  const studentStages = [...importedStages(last), last].filter(({ n }) => !source.referenceProjects.includes(n))
  if (studentStages.length > 0 && !studentStages.some((stage) => isStarted(stage, subject.sourceRoot))) {
    throw new NothingWritten(studentStages)
  }
  return source
}

/**
 * Loads code for a page. Until the student has written enough, this loads the reference solution, under its own name.
 * @param noun  a label, such as `Raft`
 * @param load  its `toFinish` is set if the student has begun work that they must finish before it can run
 */
export async function loadForPage<T>(
  name: string,
  noun: string,
  last: Stage,
  on: CodeOwner | undefined,
  load: (source: CodeSource, label: string, toFinish?: string) => Promise<T>,
): Promise<T> {
  const labels = { mine: `your ${noun}`, reference: `the reference ${noun}`, [theirRaft.subject]: theirRaft.label }
  const label = new Map(Object.entries(labels)).get(name) ?? `the ${noun} in ${name}`
  try {
    return await load(findCode(name, last, on), label)
  } catch (error) {
    if (name !== "mine") throw error

    const sinceYours = `the reference ${noun}, since yours`
    if (error instanceof NothingWritten || isUnwritten(error)) {
      return await load(referenceSource, `${sinceYours} is not written yet`)
    }

    if (!(error instanceof UnfinishedWork)) throw error
    return await load(referenceSource, `${sinceYours} is not finished: ${error.message}`, error.message)
  }
}

/**
 * Bundles the reference server of project 10 or 11 and returns the command that starts it.
 * @param bug  a planted bug in this project or in projects 4 to 7
 */
export async function bundleReference(
  project: number,
  bug: string | undefined,
  folder: string,
): Promise<readonly string[]> {
  const stage = parseStage(String(project))
  const planted = bug === undefined ? undefined : findBug(bug, [stage, ...raftStages])
  const source = planted ? codeSourceOf(planted.stage, planted.bug) : referenceSource

  const { server } = await bundleServer(stage, source, folder)
  return server
}
