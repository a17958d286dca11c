/**
 * What the parent accepts from a sandbox once a submission has run in it. The submission may control that process, so a
 * report can lie about its own tests, but must not be able to do anything else to the grader.
 */
import * as z from "zod"
import { failureKinds, maxRules, type Failure } from "../../suite/protocol.ts"
import type { SuiteReport } from "../messages.ts"

const text = z.string().exactOptional()
const flag = z.boolean().exactOptional()
const integer = z.int().exactOptional()
const names = z.array(z.string())
const location = z.object({ file: z.string(), line: integer }).exactOptional()

/** Grading uses probes only to find the line of a loop, and has no use for the list of those that ran. */
const noProbes = z.array(z.int()).transform(() => [])

const failureFields = {
  kind: z.enum(failureKinds),
  summary: z.string(),
  scenario: text,
  server: text,
  event: text,
  result: text,
  compared: text,
  valueName: text,
  expected: text,
  got: text,
  files: text,
  traffic: text,
  advice: text,
  isGenerated: flag,
  hasRun: flag,
  at: text,
  location,
  thrownAt: location,
  functionName: text,
  faultyParts: names.exactOptional(),
  callTrace: z.object({ called: names, events: names, acted: names, probes: noProbes }).exactOptional(),
  rules: z.array(z.int()).max(maxRules).exactOptional(),
  isCutShort: flag,
  isMissedBug: flag,
  project: integer,
  linesBelowId: integer,
} satisfies Record<keyof Failure, z.ZodType>

/** The list of tests is missing because it comes before the submission, and a sandbox never waits for a debugger. */
export const untrustedReport: z.ZodType<SuiteReport> = z.union([
  z.strictObject({ callLimit: z.number().nonnegative().nullable() }),
  z.strictObject({
    ran: z.string(),
    failure: z.object(failureFields).optional(),
    remark: z.string().optional(),
    probes: noProbes,
    ms: z.number(),
    leftOut: z.int(),
    clean: z.boolean(),
    interrupted: z.boolean(),
  }),
  z.strictObject({ loaded: z.literal(true) }),
  z.strictObject({ printed: z.string() }),
  z.strictObject({ fault: z.string() }),
  z.strictObject({ bundleRequest: z.string() }),
])
