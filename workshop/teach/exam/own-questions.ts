/**
 * Reads `questions.json` from a course folder. Its `flaws` choose the planted bugs that students must
 * exploit on the exam. Its `changes` and `explanations` add questions that no student has seen.
 */
import { existsSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { UsageError } from "../../lib/usage-error.ts"
import { formatList, messageOf } from "../../lib/text/style.ts"
import { flaws } from "../../exam/bank/flaws.ts"
import { findItem } from "../../exam/bank/topics.ts"
import type { OwnQuestions } from "../../exam/exam-paper.ts"
import { ownChange, ownExplanation } from "../../exam/questions.ts"
import { readText } from "../text-files.ts"
import { courseFiles } from "../grade/settings/layout.ts"

const ids = flaws.map(({ id }) => id)
const flaw = z
  .enum(ids, { error: ({ input }) => `there is no flaw ${JSON.stringify(input)}; expected one of ${formatList(ids)}` })
  .transform((id) => findItem(flaws, id))

const listOf = <Item extends { readonly text: string }>(item: z.ZodType<Item>) =>
  z
    .array(item)
    .min(1, "expected at least one; to use the built-in ones, leave this list out")
    .superRefine((items, context) => {
      const twice = items.findIndex(({ text }, i) => items.slice(0, i).some((other) => other.text === text))
      if (twice >= 0) context.addIssue({ code: "custom", path: [twice], message: "this comes twice: remove one" })
    })
    .optional()

const schema = z
  .strictObject({ flaws: listOf(flaw), changes: listOf(ownChange), explanations: listOf(ownExplanation) })
  .refine((lists) => Object.keys(lists).length > 0, "it has none of these lists")

/**
 * @returns `undefined` if the course has no such file
 * @throws UsageError if it has a mistake
 */
export function readOwnQuestions(folder: string): OwnQuestions | undefined {
  const file = join(folder, courseFiles.questions)
  if (!existsSync(file)) return undefined

  try {
    return schema.parse(JSON.parse(readText(file)))
  } catch (error) {
    const reason = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error)
    throw new UsageError(`${file}: expected "flaws", "changes" or "explanations"; see docs/teach/exam.md\n${reason}`)
  }
}
