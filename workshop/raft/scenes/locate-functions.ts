/** Finds the student's functions in their files, so that the lab can say where a step was decided. */
import { readSpec } from "../../course/spec.ts"
import { logStage, replicationStage, raftStages, fullStage, type Stage } from "../../course/stages.ts"
import type { Location } from "../../lib/location.ts"
import type { CodeSource } from "../../test-runner/compile/code-source.ts"
import { StudentCode } from "../../test-runner/student-code/student-code.ts"
import { filesImplementing } from "../../test-runner/diagnosis/rule-files.ts"
import { projectFileName } from "./project-file.ts"

/**
 * The student's functions, by name. A guard, handler or trigger has its name in `because`, such as
 * `election.becomeLeader`. Each project's file is there too, under `projectFileName`.
 */
export type LocatedFunctions = Readonly<Record<string, Location>>

/** The exports that a step may call, although `because` does not list them. */
const helpers: ReadonlyMap<string, Stage> = new Map([
  ["appendEntries", logStage],
  ["lead", replicationStage],
])

/** Returns a function that locates these guards, handlers and triggers, and the helpers. It reads the files once. */
export function functionLocator(source: CodeSource): (parts: readonly string[]) => LocatedFunctions {
  const ownStages = [...raftStages, fullStage].filter(({ n }) => !source.referenceProjects.includes(n))
  const projects = ownStages.map((stage) => ({ stage, code: new StudentCode(stage, source.sourceRoot) }))

  // The lab checks only the rules of projects 4 to 7, and the editor in the browser has no later spec.
  const files: Record<string, Location> = {}
  for (const stage of ownStages.filter((own) => raftStages.includes(own))) {
    // A project begins with its rules of Raft. A service or a server comes later, in another file.
    const [file] = filesImplementing(stage, readSpec(stage).rules, source.sourceRoot)
    if (file !== undefined) files[projectFileName(stage.n)] = { file }
  }

  return (parts) => {
    const located = { ...files }
    for (const { stage, code } of projects) {
      for (const name of new Set([...parts, ...helpers.keys()])) {
        const found = locate(name, stage, code)
        if (found) located[name] ??= { file: found.file, line: found.line }
      }
    }
    return located
  }
}

function locate(name: string, stage: Stage, code: StudentCode): Required<Location> | undefined {
  if (helpers.has(name)) return helpers.get(name) === stage ? code.findTopLevel(name) : undefined
  return code.findPart(name)
}
