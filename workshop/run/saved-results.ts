import { readFileSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import {
  notWritableCodes,
  importedStages,
  hasCode,
  hashFiles,
  readFiles,
  projectFiles,
  writeAtomically,
} from "../lib/files.ts"
import { nextToFix, type Outcome } from "./outcome.ts"
import type { EarlierProjects } from "./code-source.ts"
import type { CheckInfo } from "../suite/protocol.ts"
import { suiteSources } from "./bundle-suite.ts"
import { scratch, type Stage } from "../lib/stages.ts"

/** Stores each stage's last result on the student's own projects, and the number of hints shown, in `.workshop/memory.json`. */

const remembered = z.object({
  /** Every check in the suite, with its most recent result. */
  checks: z.array(z.object({ id: z.string(), rules: z.array(z.number()), passed: z.boolean() })),
  on: z.enum(["mine", "reference"]),
  next: z.string().optional(),
  /** A hash of the files that all these results depend on; empty if they come from different versions, or some are missing. */
  fingerprint: z.string(),
})
const schema = z.object({
  results: z.record(z.string(), remembered),
  hints: z.record(z.string(), z.number()),
})

type Memory = z.infer<typeof schema>

const file = join(scratch, "memory.json")

function load(): Memory {
  try {
    return schema.parse(JSON.parse(readFileSync(file, "utf8")))
  } catch {
    return { results: {}, hints: {} } // missing or corrupt; the next run creates it
  }
}

function save(memory: Memory): void {
  try {
    writeAtomically(file, JSON.stringify(memory, null, 2))
  } catch (error) {
    if (!hasCode(error, notWritableCodes)) throw error // a hint can be shown without write access
  }
}

/** The code that a run tests. Take it before the run, since the student may save a file meanwhile. */
export interface Tested {
  readonly on: EarlierProjects
  readonly fingerprint: string
}

export const aboutToTest = (stage: Stage, on: EarlierProjects): Tested => ({ on, fingerprint: fingerprint(stage, on) })

/** @param all  all checks in the suite. Those that did not run keep their last result */
export function saveResult(outcome: Outcome, tested: Tested, all: readonly CheckInfo[]): void {
  const { stage, checks } = outcome
  const memory = load()
  const isWhole = checks.length === all.length
  const before = isWhole ? undefined : memory.results[stage.n]
  // Results from different code together prove nothing, so the board asks for a whole run.
  const isOneVersion = isWhole || (before?.on === tested.on && before.fingerprint === tested.fingerprint)
  const first = nextToFix(outcome)
  const stillNext = checks.some(({ id }) => before?.next?.startsWith(`${id} `)) ? undefined : before?.next
  const next = first ? `${first.id} ${first.title}` : stillNext
  memory.results[stage.n] = {
    checks: all.map(({ id, rules }) => {
      const ran = checks.find((check) => check.id === id)
      const passed = ran ? !ran.failure : before?.checks.some((old) => old.id === id && old.passed)
      return { id, rules: [...rules], passed: passed === true }
    }),
    on: before?.on ?? tested.on,
    ...(next !== undefined && { next }),
    fingerprint: isOneVersion ? tested.fingerprint : "",
  }
  save(memory)
}

/** Returns a stage's last result. It is `stale` if files have changed since then. */
export function savedResult(stage: Stage): (z.infer<typeof remembered> & { readonly stale: boolean }) | undefined {
  const result = load().results[stage.n]
  return result && { ...result, stale: result.fingerprint !== fingerprint(stage, result.on) }
}

export function removeResult({ n }: Stage): void {
  const { results, hints } = load()
  save({ results: Object.fromEntries(Object.entries(results).filter(([key]) => key !== String(n))), hints })
}

export function hintsSeen({ n }: Stage): number {
  return load().hints[n] ?? 0
}

export function saveHintsSeen({ n }: Stage, seen: number): void {
  const { results, hints } = load()
  save({ results, hints: { ...hints, [n]: seen } })
}

/** A hash of the files that a result depends on: the project, the earlier ones that it uses, and the suite. */
function fingerprint(stage: Stage, on: EarlierProjects): string {
  const below = on === "mine" ? importedStages(stage) : []
  const own = [...below, stage].flatMap((each) => projectFiles(each))
  return hashFiles(readFiles([...own, ...suiteSources(stage)])).slice(0, 16)
}
