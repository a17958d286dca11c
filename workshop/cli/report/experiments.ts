/** Points a student to an experiment, in which a spec lets them discover a rule by breaking it. */
import type { Rule } from "../../course/spec.ts"
import { cyan } from "../../lib/text/style.ts"

/** Whether the student is meant to discover this rule by an experiment. */
export const isDiscovered = ({ experimentLine }: Rule): boolean => experimentLine !== undefined

export const whereExperimentIs = ({ path, experimentLine }: Rule): string =>
  cyan(experimentLine === undefined ? path : `${path}:${experimentLine}`)
