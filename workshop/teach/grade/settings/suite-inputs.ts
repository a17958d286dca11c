/** Lists everything in the workshop that can change a verdict of one project's suite. */
import { languages } from "../../../course/project-files.ts"
import { isWrittenByStudents, skeletonFiles } from "../../../course/skeletons.ts"
import { readSpec } from "../../../course/spec.ts"
import { folder, raftStages, stages, type Stage } from "../../../course/stages.ts"
import { filesIn } from "../../../lib/files.ts"
import { memoize } from "../../../lib/memoize.ts"
import { withoutComments } from "../../../lib/tokens.ts"
import { entries } from "../../../raft/loader/entry-points.ts"
import { scoredPath } from "../../../test-runner/bundle/scored-mutants.ts"
import { solutionIn } from "../../../test-runner/progress/language.ts"
import { bundlerSettings, importsOf, lockedVersions, shippedText } from "./imported-code.ts"

/** Texts by name. The name of a file is its path from the root. */
export type Inputs = ReadonlyMap<string, string>

/** Pages are left out, and so is what an editor or a file manager leaves behind. */
const isCode = (path: string): boolean => /\/[^./][^/]*\.(tsx?|js|json|py|go|mod|diff)$/.test(path)

const codeIn = memoize((path: string) => filesIn(path).filter(isCode))

/** The module that runs a suite on a submission. What it imports is the runner. */
export const runnerEntry = "workshop/teach/grade/run/graders.ts"

/**
 * Whether a file only reads or validates what a run is given: the submission, the settings and the private tests. A
 * run's id has digests of those themselves.
 */
export const preparesRun = (path: string): boolean =>
  /^workshop\/teach\/(verify|grade\/(collect|settings))\//.test(path)

/** The reference Raft, with its planted bugs and variants. */
function raftsWithMutants(): readonly string[] {
  const verification = raftStages.flatMap((stage) => codeIn(`${folder("tests", stage)}/verification`))
  return [entries.raft.file, ...verification.filter((path) => !path.endsWith(".json"))]
}

/** What a suite's helpers read or bundle while they run, which their imports do not show. */
export const loadedBy: Readonly<Record<string, () => readonly string[]>> = {
  "tests/support/protocols/rafts.ts": raftsWithMutants,
  "tests/08-testing/support/scores.ts": () => [...raftsWithMutants(), scoredPath],
  "tests/11-the-rest-of-raft/support/together/operator.ts": () => [entries.client.file],
  "workshop/raft/loader/changed-rafts.ts": () => [...raftsWithMutants(), entries.forgetful.file, entries.ticketA.file],
  "workshop/raft/simulation/hunt/load-ticket.ts": () => [entries.raft.file, entries.tickets.file, entries.hunt.file],
}

export function inputsOfSuite(stage: Stage): Inputs {
  const suite = codeIn(folder("tests", stage)).filter(
    (path) => !path.includes("/verification/") || path.endsWith("/trivial-tests.json"),
  )

  // A student may import any earlier project, even one that the reference solution does not need.
  const usable = stages.slice(0, stage.n)
  const rules = usable.map((project) => [`the rules of ${project.name}`, formatRuleMarkers(project)] as const)

  const files = [runnerEntry, ...codeIn("workshop/languages"), ...suite, ...usable.flatMap(filesOfProject)]
  return new Map([...withAllUsed(files), ...rules])
}

/** The helpers that belong to no suite. A private test may import one that its project's suite does not. */
export const inputsOfSupport = (): Inputs => withAllUsed(codeIn("tests/support"))

/** A project's skeleton, provided code and reference solutions. */
const filesOfProject = memoize((stage: Stage): readonly string[] => {
  const skeleton = skeletonFiles(stage).map((file) => `${folder("projects", stage)}/${file}`)
  const provided = codeIn(folder("projects", stage)).filter((path) => !isWrittenByStudents(path))
  const inOtherLanguages = languages.flatMap((language) => solutionIn(language, stage) ?? [])

  return [...skeleton.filter(isCode), ...provided, ...codeIn(folder("solutions", stage)), ...inOtherLanguages]
})

/** What a spec says about which tests count and which functions fall back. Its wording changes no verdict. */
function formatRuleMarkers(stage: Stage): string {
  const { rules, hasChapters } = readSpec(stage)
  const markers = rules.map(({ number, group, isOptional, isInRequiredFunction, isGiven }) => {
    return { number, group, isOptional, isInRequiredFunction, isGiven }
  })
  return JSON.stringify({ hasChapters, markers })
}

/** An instructor may correct the comments that students read at any time, since those change no verdict. */
const codeOf = memoize((path: string): string => {
  const text = shippedText(path)
  if (/^projects\/.*\.ts$/.test(path)) return withoutComments(text)
  if (/^workshop\/languages\/.*\.py$/.test(path)) return text.replace(/^\s*(#.*|"""[^]*?""")\n/gm, "")
  if (/^workshop\/languages\/.*\.go$/.test(path)) return text.replace(/^\s*\/\/ .*\n/gm, "")
  return text
})

/** These files, and the files and packages that they use, directly or indirectly. */
function withAllUsed(paths: readonly string[]): Inputs {
  // The loop also visits the files that it adds.
  const found = new Set(paths)
  for (const path of found) {
    const imported = importsOf(path).files.filter((file) => !preparesRun(file))
    const loaded = loadedBy[path]?.() ?? []
    for (const used of [...imported, ...loaded]) found.add(used)
  }

  const files = [...found].toSorted()
  return new Map([
    ...files.map((path) => [path, codeOf(path)] as const),
    ...lockedVersions(files.flatMap((path) => importsOf(path).packages)),
    ["the bundler's settings", JSON.stringify(bundlerSettings())],
  ])
}
