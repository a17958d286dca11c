/** Proves that each "First step" in a spec turns green the checks that it names. `tests/first-steps.diff` has the code. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { readSpec } from "../../lib/spec.ts"
import { folder, root, type Stage } from "../../lib/stages.ts"
import { parseMutants } from "../../suite/mutants.ts"
import type { CheckInfo } from "../../suite/protocol.ts"
import { editsIn, type Edits } from "../code-source.ts"
import type { CheckOutcome } from "../outcome.ts"

const path = "tests/first-steps.diff"

export interface FirstStep {
  /** The page of the spec that describes it. */
  readonly page: string
  /** The ids of the checks that the page says turn green. */
  readonly green: readonly string[]
  /** Changes to the skeleton. `undefined` if nobody has written them down. */
  readonly edits: Edits | undefined
}

export function firstStepsOf(stage: Stage): readonly FirstStep[] {
  const steps = parseMutants(readFileSync(join(root, path), "utf8"), path)
  const pages = readSpec(stage).pages.filter(({ firstStep }) => firstStep !== "")
  return pages.map((page) => {
    const green = greenIn(page.firstStep)
    const step = steps.find(({ id }) => id.split(",")[0] === green[0])
    return { page: page.path, green, edits: step && editsIn(() => folder("projects", stage), step.edit) }
  })
}

/** The checks that a text names before it says "green", as in "Checks 6a.1 to 6a.7 turn green". */
function greenIn(text: string): readonly string[] {
  const named = text.slice(0, text.search(/ turns? green/)).matchAll(/\b(\d+[a-z])\.(\d+)(?: to \1\.(\d+))?/g)
  const ids = [...named].flatMap(([, group = "", first, last = first]) =>
    Array.from({ length: Number(last) - Number(first) + 1 }, (_, i) => `${group}.${Number(first) + i}`),
  )
  return [...new Set(ids)]
}

/** The checks that must turn green, and the next one, which must stay red so that there is something left to do. */
export function checksOfStep({ green }: FirstStep, all: readonly CheckInfo[]): readonly CheckInfo[] {
  return all.filter(({ id }, i) => green.includes(id) || all[i - 1]?.id === green.at(-1))
}

export function firstStepProblems(
  { page, green, edits }: FirstStep,
  checks: readonly CheckOutcome[],
): readonly string[] {
  const where = `${page}: the first step`
  if (green.length === 0) return [`${where} does not say which checks turn green`]
  if (!edits) return [`${where} has no code in ${path}: add a change named ${green.join(",")}`]
  const unknown = green.filter((named) => !checks.some(({ id }) => id === named))
  const wrong = checks.flatMap(({ id, failure }) => {
    if (green.includes(id)) return failure ? [`${where} leaves ${id} red: ${failure.summary}`] : []
    return failure ? [] : [`${where} also turns the next check green, ${id}`]
  })
  return [...unknown.map((id) => `${where} names ${id}, which is not in the suite`), ...wrong]
}
