/** Finds the student's functions in their files, so that the lab can say where a step was decided. */
import { logStage, replicationStage, electionStage, raftStages, fullStage, type Stage } from "../../course/stages.ts"
import type { Location } from "../../lib/location.ts"
import type { CodeSource } from "../../test-runner/compile/code-source.ts"
import { StudentCode } from "../../test-runner/student-code/student-code.ts"
import { stepName, tableName } from "./function-tables.ts"
import { tableKinds } from "../../test-runner/student-code/features.ts"

export interface LocatedFunction extends Location {
  readonly project: number
}

/**
 * The student's functions, by name. A guard, handler or trigger has its name in `because`, such as
 * `election.becomeLeader`. A whole table of them has a name such as "the guards of project 7".
 */
export type LocatedFunctions = Readonly<Record<string, LocatedFunction>>

/** The exports that a step may call, although `because` does not list them. */
const helpers: ReadonlyMap<string, Stage> = new Map([
  ["appendEntries", logStage],
  ["lead", replicationStage],
  ["campaign", electionStage],
])

/** Returns a function that locates these guards, handlers and triggers, and the helpers. It reads the files once. */
export function functionLocator(source: CodeSource): (parts: readonly string[]) => LocatedFunctions {
  const ownStages = [...raftStages, fullStage].filter(({ n }) => !source.referenceProjects.includes(n))
  const projects = ownStages.map((stage) => ({ stage, code: new StudentCode(stage, source.sourceRoot) }))

  return (parts) => {
    const located: Record<string, LocatedFunction> = {}
    for (const { stage, code } of projects) {
      const add = (name: string, location: Required<Location> | undefined): void => {
        if (location) located[name] ??= { file: location.file, line: location.line, project: stage.n }
      }

      for (const name of new Set([...parts, ...helpers.keys()])) add(name, locate(name, stage, code))
      add(stepName(stage.n), code.findTopLevel("step"))
      for (const table of tableKinds) add(tableName(table, stage.n), code.findTable(table))
    }
    return located
  }
}

function locate(name: string, stage: Stage, code: StudentCode): Required<Location> | undefined {
  if (helpers.has(name)) return helpers.get(name) === stage ? code.findTopLevel(name) : undefined
  return code.findPart(name)
}
