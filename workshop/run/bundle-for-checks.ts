/**
 * Chooses the code that each check runs. A part is the optional exports of one file. Until it is finished, its own checks run it
 * as it stands, and all other checks use ours: see ADR 27.
 */
import { join } from "node:path"
import { memoize } from "../lib/memoize.ts"
import type { Stage } from "../lib/stages.ts"
import type { Build, Builds, CheckInfo, Failure } from "../suite/protocol.ts"
import { bundleProject, toLoadFailure, type BundleOptions } from "./bundle.ts"
import type { CodeSource } from "./code-source.ts"
import type { FilledIn } from "./compile/fill-in.ts"
import { optionalRules, promisedBy, rulesOf } from "./compile/promises.ts"

type Checks = readonly Pick<CheckInfo, "id" | "rules">[]

/**
 * Bundles a project once for most checks, and once more for each part that is half written.
 * @param checks  awaited after the first bundle is made, so that the suite can load meanwhile
 * @throws BuildFailure
 */
export async function bundleForChecks(
  stage: Stage,
  source: CodeSource,
  checks: Checks | Promise<Checks>,
  folder: string,
  options: BundleOptions,
): Promise<Builds> {
  const { filledIn, ...usual } = await bundleProject(stage, source, folder, options)
  const unfinished = filledIn.filter(({ project }) => project === stage.n)
  const byCheck: Record<string, Build | Failure> = {}
  if (unfinished.length === 0) return { ...usual, byCheck }
  const filesUnderTest = await partsByRules(stage)
  let count = 0
  const asItStands = memoize((files: string): Promise<Build | Failure> => {
    const own = { ...source, asItStands: files.split(",") }
    const bundled = bundleProject(stage, own, join(folder, `as-it-stands-${++count}`), options)
    return bundled.then(({ module, server }) => ({ module, server }), toLoadFailure)
  })
  for (const { id, rules } of await checks) {
    const own = unfinished.filter(({ file }) => filesUnderTest(rules).includes(file))
    const untouched = own.filter(({ isUntouched }) => isUntouched)
    if (untouched.length > 0) byCheck[id] = notWritten(stage, untouched, rules)
    else if (own.length > 0) byCheck[id] = await asItStands([...new Set(own.map(({ file }) => file))].join(","))
  }
  return { ...usual, byCheck }
}

/** Returns a function from a check's rules to the parts that it tests. An optional rule that no stub lists is about all parts together. */
async function partsByRules(stage: Stage): Promise<(rules: readonly number[]) => readonly string[]> {
  const promised = await promisedBy(stage)
  const listed = new Set(promised.flatMap(rulesOf))
  const aboutAll = [...optionalRules(stage)].filter((rule) => !listed.has(rule))
  const parts = promised.filter(({ isOptional }) => isOptional)
  return (rules) =>
    parts.flatMap((part) => ([...rulesOf(part), ...aboutAll].some((rule) => rules.includes(rule)) ? [part.file] : []))
}

/** What a skeleton would throw. Saying so at once saves a bundle for each part that the student has not touched. */
function notWritten({ n }: Stage, untouched: readonly FilledIn[], checked: readonly number[]): Failure {
  const stubs = untouched.flatMap((each) => each.stubs)
  const { what = "", rules = [] } =
    stubs.find(({ rules }) => rules.some((rule) => checked.includes(rule))) ?? stubs[0] ?? {}
  const common = rules.filter((rule) => checked.includes(rule))
  const named = common.length > 0 ? common : rules
  const where = `${named.length === 1 ? "rule" : "rules"} ${named.join(", ")}`
  return { kind: "not-written", summary: `\`${what}\` is not written yet: see project ${n}, ${where}` }
}
