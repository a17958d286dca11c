/** The pages that divide the course into five days, or into evenings. */
import type { Stage } from "./stages.ts"

export const daysPage = "docs/learn/days/README.md"
export const eveningsPage = "docs/learn/evenings.md"

export const pageOfDay = (day: number): string => `docs/learn/days/day-${day}.md`

/** The day on which a step of a project is written. If the step is not known, all of the project's days. */
export function daysOfStep({ days, firstStepOfSecondDay }: Stage, numberedStep: string | undefined): readonly number[] {
  if (firstStepOfSecondDay === undefined || numberedStep === undefined) return days
  return Number(numberedStep) < firstStepOfSecondDay ? days.slice(0, 1) : days.slice(1)
}
