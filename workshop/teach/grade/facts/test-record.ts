/** What a result stores about each test. */
import * as z from "zod"

/**
 * A record has all that a score depends on, such as whether the test is optional. Looking that up later would let a new
 * version of the workshop change a score.
 */
export const testRecord = z.object({
  id: z.string(),
  title: z.string(),
  rules: z.array(z.number()),
  points: z.number(),
  passed: z.boolean(),
  message: z.string().optional(),
  /** Whether it counts only for the bonus. */
  isOptional: z.literal(true).optional(),
  /** Whether it passes only because the code does nothing, and so earns no points: see `../run/trivial-tests.ts`. */
  isTrivialPass: z.literal(true).optional(),
  /** Whether the project's score is capped unless it passes. */
  isSafety: z.literal(true).optional(),
  /** Whether it failed because it needs code that is not written yet. */
  unwritten: z.literal(true).optional(),
  /** Whether the instructor added it. */
  isPrivate: z.literal(true).optional(),
  /** What the student gets in place of a `message` that may have secrets. */
  publicMessage: z.string().optional(),
  /** Whether it is a safety test that found a safety violation. */
  unsafe: z.literal(true).optional(),
  /**
   * Details of a failure, for grouping failures by their cause: the rules that were broken, a key that identifies the
   * error (see `errorOf`), and whether this is the failure to fix first. If the code threw or did not return, `crash`
   * says so in one line, with the location if that is known. None of this reveals private tests or seeds.
   */
  blame: z
    .object({
      rules: z.array(z.number()).readonly(),
      error: z.string().optional(),
      crash: z.string().optional(),
      isFirst: z.boolean(),
    })
    .optional(),
})

export type TestRecord = z.infer<typeof testRecord>
