/** The instructor's grading scheme, and how it turns the results of tests into a score. */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { pointsOf, splitRequired } from "../../../course/required.ts"
import { specOf } from "../../../course/spec.ts"
import { stages, type Stage } from "../../../course/stages.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import type { TestRecord, Marks } from "../run/test-records.ts"
import { limitPoints } from "../out/safety.ts"
import { withoutTrivialPasses } from "../run/trivial-tests.ts"

/** A timestamp. The time zone is required so that it means the same thing on every machine. */
export const time = z.iso.datetime({ offset: true, error: "expected a time such as 2026-12-03T18:00:00Z" })

const project = z.enum(stages.map(({ n }) => String(n)))

/**
 * An extension of the deadlines for one student, who is named by id, email or name. Without `projects`, it is for all
 * that have a deadline.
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
  /** The points that each project is worth. They are divided among its required tests. */
  worth: z.partialRecord(project, z.number().nonnegative()).default({}),
  /** The bonus for passing all of a project's optional tests, as a percentage. */
  further: z.number().min(0).max(100).default(20),
  /** The score cap for a project that fails a safety test, as a percentage. 100 turns the cap off. */
  unsafe: z.number().min(0).max(100).default(50),
  due: z.partialRecord(project, time).default({}),
  extensions: z.array(extension).default([]),
  /** The deduction per day late (a partial day counts as a full day) and the maximum deduction, as percentages. */
  late: z
    .strictObject({ perDay: z.number().min(0).max(100), most: z.number().min(0).max(100) })
    .default({ perDay: 10, most: 50 }),
  /** Added to every seed for random schedules and examples. Only the instructor knows it. */
  seeds: z.int().min(0).max(1_000_000_000).default(0),
  /** Whether the feedback shows the details of private tests, and the seeds. */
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

/** By default, projects 1 to 3 are worth less: they are a warm-up, with about half the work of the later ones. */
export const worthOf = ({ n }: Stage, scheme: Scheme): number => scheme.worth[n] ?? (n <= 3 ? 5 : 10)

/** Computes a project's points and score. `submitted` is in milliseconds since 1970, or `null` if unknown. */
export function markOf(stage: Stage, tests: readonly TestRecord[], submitted: number | null, scheme: Scheme): Marks {
  const worth = worthOf(stage, scheme)
  const late = latePenalty(scheme, stage.n, submitted)

  const { required, optional } = splitRequired(specOf(stage.n), withoutTrivialPasses(stage, tests))
  const maxPoints = pointsOf(required)
  const maxBonus = (scheme.further / 100) * maxPoints
  const bonus = (maxBonus * pointsEarned(optional)) / (pointsOf(optional) || 1) // there may be no optional tests
  const limited = limitPoints(roundToHundredths(pointsEarned(required) + bonus), maxPoints, tests, scheme.unsafe)

  const mark = roundToHundredths((worth * limited.points * (1 - late / 100)) / (maxPoints || 1))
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

const pointsEarned = (tests: readonly TestRecord[]): number => pointsOf(tests.filter(({ passed }) => passed))

export const roundToHundredths = (value: number): number => Math.round(value * 100) / 100
