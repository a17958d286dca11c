/** The instructor's grading scheme, and how it turns the results of checks into a mark. */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { pointsOf, splitCore } from "../../course/core.ts"
import { specOf } from "../../course/spec.ts"
import { stages, type Stage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import type { CheckRecord, Marks } from "./record.ts"
import { limitPoints } from "./safety.ts"

/** A timestamp. The time zone is required so that it means the same thing on every machine. */
export const time = z.iso.datetime({ offset: true, error: "expected a time such as 2026-12-03T18:00:00Z" })

const project = z.enum(stages.map(({ n }) => String(n)))

/**
 * More time for one student, who is named by id, email or name. Without `projects`, it is for all that have a deadline.
 */
const extension = z
  .strictObject({
    student: z.string({ error: 'expected an id, an email or a name in quotes, such as "0042"' }).min(1),
    projects: z.array(z.int()).min(1).optional(),
    days: z.number().positive().max(1_000).optional(),
    until: time.optional(),
  })
  .refine(({ days, until }) => (days === undefined) !== (until === undefined), 'expected either "days" or "until"')

export type Extension = z.infer<typeof extension>

/** The format of an instructor's `grading.json`, and the defaults. */
const schema = z.strictObject({
  /** The points for completing each project's core, divided among the core's checks. */
  worth: z.partialRecord(project, z.number().nonnegative()).default({}),
  /** The bonus for passing all of a project's optional checks, as a percentage. */
  further: z.number().min(0).max(100).default(20),
  /** The most that a project can get unless it passes its safety checks, as a percentage. 100 turns the limit off. */
  unsafe: z.number().min(0).max(100).default(50),
  due: z.partialRecord(project, time).default({}),
  extensions: z.array(extension).default([]),
  /** The deduction per day late (a partial day counts as a full day) and the maximum deduction, as percentages. */
  late: z
    .strictObject({ perDay: z.number().min(0).max(100), most: z.number().min(0).max(100) })
    .default({ perDay: 10, most: 50 }),
  /** Added to every seed for random schedules and examples. Only the instructor knows it. */
  seeds: z.int().min(0).max(1_000_000_000).default(0),
  /** Whether the feedback shows the details of private checks, and the seeds. */
  showPrivate: z.boolean().default(false),
})

export type Scheme = z.infer<typeof schema>

/**
 * Reads `grading.json` from an instructor's folder, if it exists.
 * @throws UsageError for an invalid field
 */
export function readScheme(folder = ""): Scheme {
  const file = join(folder, "grading.json")
  if (folder === "" || !existsSync(file)) return schema.parse({})

  try {
    return schema.superRefine(requireLaterDeadlines).parse(JSON.parse(readFileSync(file, "utf8")))
  } catch (error) {
    const reason = error instanceof z.ZodError ? z.prettifyError(error) : `invalid JSON: ${String(error)}`
    throw new UsageError(`${file}: ${reason}`)
  }
}

function requireLaterDeadlines({ due, extensions }: Scheme, context: z.RefinementCtx): void {
  for (const [i, { projects, until }] of extensions.entries()) {
    const isMoved = (n: number | string): boolean => {
      const usual = due[n]
      return usual !== undefined && (until === undefined || Date.parse(until) > Date.parse(usual))
    }

    const hasEffect = projects ? projects.every(isMoved) : Object.keys(due).some(isMoved)
    if (hasEffect) continue

    const message = 'this extension has no effect; expected an earlier deadline in "due" for its projects'
    context.addIssue({ code: "custom", path: ["extensions", i], message })
  }
}

/**
 * Checks that pass even if functions do nothing useful, for example if they refuse every message or always throw the
 * same error.
 */
export const trivialChecks: ReadonlySet<string> = new Set([
  ...["1c.1", "1c.14", "1c.15", "1c.24"],
  ...["4a.1", "4a.6", "4a.9", "4a.10"],
  ...["4b.5"],
  ...["4c.2", "4c.3", "4c.4", "4c.5", "4c.7", "4c.8"],
  ...["4d.3", "4d.5", "4d.6", "4d.7", "4d.9", "4d.10"],
  ...["4e.2", "4e.3", "4e.4", "4e.5", "4e.6"],
  ...["4f.3", "4f.4", "4f.5", "4f.6"],
  ...["4g.2", "4g.3", "4g.4", "4g.5"],
  ...["5c.2", "5c.3"],
  ...["5d.11", "5d.12"],
  ...["5e.3", "5e.5", "5e.6", "5e.7", "5e.8", "5e.10"],
  ...["5f.1"],
  ...["5g.18"],
  ...["5h.5", "5h.6", "5h.8", "5h.12"],
  ...["6a.7", "6a.8", "6a.9", "6a.15", "6a.16"],
  ...["6b.6", "6b.7"],
  ...["6f.5"],
  ...["7a.5", "7a.6", "7a.7", "7a.9"],
  ...["7b.11"],
  ...["7c.5", "7c.7"],
  ...["7d.2", "7d.3", "7d.4", "7d.5", "7d.6"],
  ...["7e.4"],
  ...["7f.4", "7f.5", "7f.6"],
  ...["7h.2", "7h.3", "7h.4", "7h.7", "7h.10"],
  ...["8a.20", "8a.23"],
  ...["8b.1", "8b.15"],
  ...["8c.1", "8c.2", "8c.6", "8c.7", "8c.8", "8c.9", "8c.10", "8c.11", "8c.13", "8c.14"],
])

/**
 * These checks pass even if a function always refuses or never finds anything. Each counts only if one of the checks
 * listed next to it also passes.
 */
const opposites: Readonly<Record<string, readonly string[]>> = {
  "4a.6": ["4a.4", "4a.5"],
  "4a.9": ["4a.7", "4a.8"],
  "4a.10": ["4a.4", "4a.5", "4a.7", "4a.8"],
  "4g.9": ["4c.6", "4g.2", "4g.4"],
  "4g.1": ["4c.6", "4g.2", "4g.4"],
  "4g.5": ["4c.6", "4g.2", "4g.4"],
  "4g.6": ["4c.6", "4g.2", "4g.4"],
  "8a.20": ["8a.8", "8a.10", "8a.12", "8a.15", "8a.18"],
  "8a.23": ["8a.8", "8a.10", "8a.12", "8a.15", "8a.18"],
  "8b.2": ["8b.1"],
  "8b.15": ["8b.5"],
  "8b.16": ["8b.5"],
  "8d.9": ["8d.1", "8d.2", "8d.3"],
}

/** A trivial check counts only if a non-trivial check in the same group passes. */
function withoutAccidents(checks: readonly CheckRecord[]): readonly CheckRecord[] {
  const groupOf = ({ id }: CheckRecord): string => id.split(".")[0] ?? ""
  const begun = new Set(checks.filter(({ id, passed }) => passed && !trivialChecks.has(id)).map(groupOf))
  const passed = new Set(checks.flatMap((check) => (check.passed ? [check.id] : [])))
  const isAccident = (check: CheckRecord): boolean =>
    (trivialChecks.has(check.id) && !begun.has(groupOf(check))) ||
    opposites[check.id]?.some((id) => passed.has(id)) === false
  return checks.map((check) => (isAccident(check) ? { ...check, passed: false } : check))
}

/** The cores of the warm-up, projects 1 to 3, are about half the work of those that follow. */
export const worthOf = ({ n }: Stage, scheme: Scheme): number => scheme.worth[n] ?? (n <= 3 ? 5 : 10)

/** Computes the marks for a project. `submitted` is in milliseconds since 1970, or `null` if unknown. */
export function markOf(stage: Stage, checks: readonly CheckRecord[], submitted: number | null, scheme: Scheme): Marks {
  const worth = worthOf(stage, scheme)
  const late = latePenalty(scheme, stage.n, submitted)

  const { core, further } = splitCore(specOf(stage.n), withoutAccidents(checks))
  const maxPoints = pointsOf(core)
  const bonus = ((scheme.further / 100) * maxPoints * earned(further)) / (pointsOf(further) || 1)
  const limited = limitPoints(hundredths(earned(core) + bonus), maxPoints, checks, scheme.unsafe)

  const mark = hundredths((worth * limited.points * (1 - late / 100)) / (maxPoints || 1))
  return { ...limited, maxPoints, worth, late, mark }
}

const msPerDay = 86_400_000

/** Returns the deduction, as a percentage. */
function latePenalty({ due, late }: Scheme, n: number, submitted: number | null): number {
  const until = due[n]
  if (until === undefined || submitted === null) return 0

  const days = Math.ceil((submitted - Date.parse(until)) / msPerDay)
  return days <= 0 ? 0 : Math.min(late.most, days * late.perDay)
}

const earned = (checks: readonly CheckRecord[]): number => pointsOf(checks.filter(({ passed }) => passed))

export const hundredths = (value: number): number => Math.round(value * 100) / 100
