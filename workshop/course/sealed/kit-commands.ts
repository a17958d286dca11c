/** Says which commands a kit cannot run, so that no page, help or message advises one of them. */
import { kvServerStage, simulationStage, stages, stagesOfWholeRaft, testingStage, type Stage } from "../stages.ts"
import { hasReference, kit } from "./kit-info.ts"

/**
 * Whether a command needs a suite, or the planted bugs that belong to the suites.
 * @param commandLine  as a student types it, such as `npx workshop test 4`, or only an option
 */
export function needsSuites(commandLine: string): boolean {
  const alwaysNeedsThem = /^npx workshop (test|blame|hunt|play|exam)\b/.test(commandLine)
  const drawsTest = /^npx workshop lab \d+[a-z]\.\d/.test(commandLine)
  return alwaysNeedsThem || drawsTest || commandLine.split(" ").includes("--bug")
}

/** The reference solutions that a command may need, however much the student has written. */
function referencesFor(commandLine: string): readonly Stage[] {
  if (commandLine.startsWith("npx workshop cli")) return [kvServerStage]
  if (/--(subject|on) reference/.test(commandLine)) return stages

  // The reference fuzzer and simulator are sealed with the suites. A kit without them builds both from the solutions.
  if (kit?.suites !== false) return []

  const forFuzzer = [...stagesOfWholeRaft, testingStage]
  if (commandLine.startsWith("npx workshop simulate")) return [...forFuzzer, simulationStage]
  return /^npx workshop (search|exhaust)\b/.test(commandLine) ? forFuzzer : []
}

/** Whether this copy of the course has all that a command may need. The full repository always does. */
export function isAvailable(commandLine: string): boolean {
  if (kit?.suites === false && needsSuites(commandLine)) return false

  // The other team's Raft is source code to read, so it can't be sealed. It comes with the solutions.
  const needsTheirRaft = /^npx workshop hunt 7\b|--subject theirs/.test(commandLine)
  if (needsTheirRaft) return stagesOfWholeRaft.every(({ n }) => kit === undefined || kit.released.includes(n))

  return referencesFor(commandLine).every(hasReference)
}
