/** Divides a project's checks into the required work and the optional ("optional") ones, and counts those that pass. */
import { ownServer } from "./exercises.ts"
import type { Spec } from "./spec.ts"

interface Checked {
  readonly id: string
  readonly rules: readonly number[]
  readonly passed: boolean
}

/** A project's checks: the required work, which must pass for the project to be done, and optional ones. */
export interface RequiredAndOptional<C> {
  readonly required: readonly C[]
  readonly optional: readonly C[]
}

export function optionalRules({ rules }: Pick<Spec, "rules">): ReadonlySet<number> {
  return new Set(rules.filter(({ isOptional }) => isOptional).map(({ number }) => number))
}

/** A check is optional if any of its rules is. */
export function isOptional(spec: Pick<Spec, "rules">, { rules }: Pick<Checked, "rules">): boolean {
  return spec.rules.some((rule) => rule.isOptional && rules.includes(rule.number))
}

/**
 * Names the piece of work that a check is for: the required work, the optional parts, or in project 11 those of one chapter. A
 * fault in one piece must not affect the checks of another.
 */
export function pieceOf(spec: Pick<Spec, "rules" | "hasChapters">, check: Pick<Checked, "id" | "rules">): string {
  const kind = isOptional(spec, check) ? "optional" : "required"
  return spec.hasChapters ? `${groupOf(check)} ${kind}` : kind
}

/** The required checks, and then the others, which may use up time or leave work behind that fails later. */
export function requiredFirst<C extends Pick<Checked, "rules">>(
  spec: Pick<Spec, "rules">,
  checks: readonly C[],
): readonly C[] {
  return checks.toSorted((a, b) => Number(isOptional(spec, a)) - Number(isOptional(spec, b)))
}

/** Whether a check needs no code of the student's. It passes from the start, so it must not be worth a point. */
export function isOfGivenCode(
  spec: Pick<Spec, "rules">,
  check: Pick<Checked, "rules"> & { readonly points: number },
): boolean {
  const cited = spec.rules.filter(({ number }) => check.rules.includes(number))
  return check.points === 0 && cited.every(({ isGiven }) => isGiven)
}

/**
 * A check is in the required work if all of its rules are. If students choose one chapter, the one with the highest pass rate is
 * the required work.
 */
export function splitRequired<C extends Checked>(
  spec: Pick<Spec, "rules" | "hasChapters">,
  checks: readonly C[],
): RequiredAndOptional<C> {
  const candidates = checks.filter((check) => !isOptional(spec, check))
  const chapter = spec.hasChapters ? chapterWithBestPassRate(candidates) : undefined
  const required = new Set(
    chapter === undefined ? candidates : candidates.filter((check) => groupOf(check) === chapter),
  )
  return { required: [...required], optional: checks.filter((check) => !required.has(check)) }
}

/** `11c` for check 11c.4. */
export const groupOf = ({ id }: Pick<Checked, "id">): string => id.slice(0, id.indexOf("."))

function chapterWithBestPassRate(checks: readonly Checked[]): string | undefined {
  const share = (chapter: string): number => {
    const inChapter = checks.filter((check) => groupOf(check) === chapter)
    return countPassed(inChapter) / inChapter.length
  }
  return [...new Set(checks.map(groupOf))].toSorted((a, b) => share(b) - share(a))[0]
}

export const countPassed = (checks: readonly Checked[]): number => checks.filter(({ passed }) => passed).length

export const pointsOf = (checks: readonly { readonly points: number }[]): number =>
  checks.reduce((sum, { points }) => sum + points, 0)

export const isComplete = (checks: readonly Checked[]): boolean =>
  checks.length > 0 && checks.every(({ passed }) => passed)

/** `required done · optional 14 of 60`, or `12 of 40 checks` if nothing is optional. */
export function formatProgress({ required, optional }: RequiredAndOptional<Checked>): string {
  const share = (checks: readonly Checked[]): string => `${countPassed(checks)} of ${checks.length}`
  if (optional.length === 0) return isComplete(required) ? "done" : `${share(required)} checks`

  const isOwnServer = optional.every((check) => groupOf(check) === ownServer.group)
  if (isComplete([...required, ...optional])) {
    return `done, including ${isOwnServer ? "your own server" : "the optional checks"}`
  }

  const requiredProgress = isComplete(required) ? "done" : `${share(required)} checks`
  return `required ${requiredProgress} · ${isOwnServer ? "own server" : "optional"} ${share(optional)}`
}
