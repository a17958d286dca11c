/**
 * Remembers which files of answers were graded. One student's answers can be spread over several files, so a file
 * that is left out by mistake would take its points away.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { join, relative, resolve, sep } from "node:path"
import * as z from "zod"
import { UsageError } from "../../lib/usage-error.ts"
import { formatJson, formatList } from "../../lib/text/style.ts"
import { readEntries } from "./answer-files.ts"
import type { Exam } from "./exam.ts"

export const answersFile = "answers.csv"
const sourcesFile = "sources.json"

const isAmong = (sources: readonly string[], path: string): boolean =>
  sources.some((source) => (resolve(path) + sep).startsWith(resolve(source) + sep))

export function recordSources(folder: string, sources: readonly string[]): void {
  writeFileSync(join(folder, sourcesFile), formatJson(sources.map((path) => relative(folder, path))))
}

/** @throws UsageError if the last run read a file or folder that this one would not */
export function requireEarlierSources(folder: string, sources: readonly string[]): void {
  const file = join(folder, sourcesFile)
  if (!existsSync(file)) return

  const earlier = z.array(z.string()).parse(JSON.parse(readFileSync(file, "utf8")))
  const missing = earlier.map((path) => resolve(folder, path)).filter((path) => !isAmong(sources, path))
  if (missing.length > 0) {
    throw new UsageError(
      `the last run also read ${formatList(missing)}. Name all files with answers each time, or add --replace to drop those points`,
    )
  }
}

/**
 * Whether somebody has typed answers into the exam's `answers.csv`, although that file is not among the `sources` of
 * this run.
 */
export function hasUnreadAnswers(folder: string, sources: readonly string[], exam: Exam): boolean {
  const file = join(folder, answersFile)
  if (!existsSync(file) || isAmong(sources, file)) return false
  return readEntries([file], exam).some(({ answers }) => Object.keys(answers).length > 0)
}
