/** The benchmark of the default `workshop search`: its verdicts on the unsafe planted bugs and on the variants. */
import { makeTempFolder, removeTempFolder } from "#host/temp-folders"
import { fuzz } from "../../cli/commands/find-bugs/search.ts"
import type { Stage } from "../../course/stages.ts"
import { print } from "../../lib/text/output.ts"
import { loadMutantRaft, loadTesting } from "../../raft/loader/loader.ts"
import { sceneStorage } from "../../raft/scenes/saved-scenes.ts"
import { raftMutants } from "../../test-runner/bundle/load-mutants.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import type { Bug, Variant } from "../../test-runner/suite/mutants.ts"
import { printMeasurements, timed } from "./statistics.ts"

type Verdict = "a violation" | "none found" | "too little was tested"

/** The command's defaults. Like every planted bug, a variant is the reference solution, and so has no time limit. */
const defaults = {
  subject: "reference",
  on: undefined,
  bug: undefined,
  tools: undefined,
  servers: undefined,
  seed: undefined,
  schedules: undefined,
}

export async function measureVerdicts(): Promise<void> {
  const all = raftMutants()
  const bugs = all.flatMap(({ stage, bugs }) => bugs.map((mutant) => ({ stage, mutant })))
  const unsafe = bugs.filter(({ mutant }) => mutant.unsafe !== undefined)
  const variants = all.flatMap(({ stage, variants }) => variants.map((mutant) => ({ stage, mutant })))

  sceneStorage.folder = makeTempFolder("scenes") // the counterexamples must not replace the user's
  try {
    await measure("unsafe planted bugs", unsafe, "a violation")
    await measure("correct variants", variants, "none found")
  } finally {
    removeTempFolder(sceneStorage.folder)
  }
}

interface ChangedRaft {
  readonly stage: Stage
  readonly mutant: Bug | Variant
}

async function measure(name: string, rafts: readonly ChangedRaft[], expected: Verdict): Promise<void> {
  const times: number[] = []
  for (const raft of rafts) {
    const { result, seconds } = await judge(raft)
    if (result === expected) times.push(seconds)
    else print(`  ${raft.mutant.id}: ${result}`)
  }

  printMeasurements(`search: ${expected} for ${times.length} of ${rafts.length} ${name}`, "s", times)
}

async function judge({ stage, mutant }: ChangedRaft) {
  const testing = await loadTesting(referenceSource)
  const chosen = {
    raft: await loadMutantRaft(stage, mutant),
    label: mutant.id,
    repeatOptions: "",
    allowsEdgeCases: true,
    unwritten: () => undefined,
    confirmResult: () => undefined,
  }

  return timed((): Verdict => {
    const violations: string[] = []
    const options = { ...defaults, onViolation: (description: string) => violations.push(description) }

    if (silently(() => fuzz({ options, chosen, testing }))) return "none found"
    return violations.length > 0 ? "a violation" : "too little was tested"
  })
}

function silently<T>(work: () => T): T {
  const write = process.stdout.write.bind(process.stdout)
  process.stdout.write = () => true
  try {
    return work()
  } finally {
    process.stdout.write = write
  }
}
