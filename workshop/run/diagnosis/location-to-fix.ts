/** Says where a student should look for a mistake. A wrong line is worse than none, so a line needs evidence. */
import { isGiven, workingFolderOf } from "../../course/project-files.ts"
import { root } from "../../lib/root.ts"
import type { TestOutcome, SuiteOutcome } from "../outcome.ts"
import { StudentCode } from "./student-code.ts"
import { stateInModules } from "./module-state.ts"
import { findSuspects } from "./suspects.ts"
import type { Location } from "../../lib/location.ts"

/**
 * Returns the line that threw, the stub that was reached, or the one function that a wrong result can
 * come from. Otherwise, returns a file or the project's folder.
 */
export function locationToFix(outcome: SuiteOutcome, test: TestOutcome, sourceRoot = root): Location {
  const { stage } = outcome
  const { location, kind, functionName = "", callTrace } = test.failure ?? {}
  const folder = `${workingFolderOf(stage, sourceRoot)}/`
  const isInProjects = location !== undefined && /^projects\/\S+$/.test(location.file)
  if (kind === "load") return isInProjects ? location : { file: folder }

  const [state] = test.passesAlone ? stateInModules(stage, sourceRoot) : []
  if (state) return state.location

  const code = new StudentCode(stage, sourceRoot)
  const stub = code.lines.find(({ text }) => text.includes(`notImplemented("${functionName}"`))
  if (kind === "not-written" && stub) return stub.location

  // If an earlier project throws after this one has changed the state, that state is the more likely cause.
  const hasActed = callTrace?.acted.some((part) => code.findPart(part) !== undefined) === true
  const isStudents = isInProjects && !isGiven(location.file)
  if (isStudents && (location.file.startsWith(folder) || !hasActed)) return location

  const { functions, file } = findSuspects(outcome, test, code)
  const [only] = functions
  if (only && functions.length === 1) return only.location

  const isStudentsFile = file !== undefined && code.lines.some((line) => line.file === file)
  return { file: isStudentsFile ? file : folder }
}

export function unusedSuspectOf(outcome: SuiteOutcome, test: TestOutcome) {
  return test.coverage?.functions.find(({ isUnused }) => isUnused)
}
