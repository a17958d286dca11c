/** Runs the fuzzer or the simulator on the student's Raft, and sums up what it has found. */
import { search } from "../../cli/commands/find-bugs/search.ts"
import { simulate } from "../../cli/commands/find-bugs/simulate.ts"
import { basename, filesBelow, memory } from "../../lib/host/browser/files.ts"
import { sceneStorage } from "../../raft/scenes/saved-scenes.ts"
import type { PrintingCommand } from "../commands.ts"
import type { Finding } from "../protocol.ts"

/** The options that choose the student's Raft and the usual tools. */
const ownRaft = { subject: undefined, on: undefined, bug: undefined, tools: undefined }

export async function findBugs(command: Extract<PrintingCommand, { kind: "search" | "simulate" }>): Promise<Finding> {
  // The page keeps the earlier counterexamples. Without them, any scene that is here afterwards is from this run.
  for (const path of filesBelow(sceneStorage.folder)) memory.delete(path)

  const violations: string[] = []
  const options = { ...ownRaft, onViolation: (description: string) => violations.push(description) }
  const passes =
    command.kind === "search"
      ? await search({ ...options, ...command })
      : await simulate({ ...options, ...command, trace: undefined, seeds: undefined })

  const tool = command.kind === "search" ? "The search" : "The simulation"
  // If a broken invariant has led to a safety violation, that is the later of two findings.
  const violation = violations.at(-1)
  if (passes) return { passes, title: `${tool} found no bug` }
  if (violation === undefined) return { passes, title: `${tool} tested too little` }

  const scenes = filesBelow(sceneStorage.folder).map((path) => basename(path, ".json"))
  return { passes, title: `${tool} found a bug`, violation, scene: scenes.at(-1) }
}
