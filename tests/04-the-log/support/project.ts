/** The tests call project 4 through the wrapper below, which checks the type of every result. */
import * as z from "zod"
import { muted, returns, assertEqual, subject } from "#suite"
import type { Project } from "../../../projects/04-the-log/contract.ts"
import { loadedExports } from "../../../workshop/test-runner/suite/load-project.ts"
import { intercept } from "../../support/intercept.ts"
import { entry, log } from "../../support/shapes.ts"

const shapes = {
  emptyLog: log,
  lastIndex: returns(z.number()),
  lastTerm: returns(z.number()),
  termAt: returns(z.number().nullable()),
  entriesFrom: returns(z.array(entry)),
  appendNewCommand: returns(log),
  appendEntries: returns(z.object({ success: z.boolean(), log })),
}

/** For tests that make many thousands of calls: only some results are compared with their shapes. */
export const sampledProject = subject<Project>(shapes, "sampled")

/**
 * The project under test. Each of its functions is called a second time with unfrozen copies of its arguments, and the
 * test fails if that call modifies them.
 */
export const project: Project = intercept(subject<Project>(shapes), (call, args, name) => {
  const returnValue = call(...args)

  const copies = structuredClone(args)
  const unwrapped: unknown = Reflect.get(loadedExports(), name)
  if (typeof unwrapped === "function") muted(() => void unwrapped(...copies))
  assertEqual(copies, args, `the arguments of ${name}, after the call`)

  return returnValue
})
