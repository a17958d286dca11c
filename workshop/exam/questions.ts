/** The four kinds of question, as a teacher's `exam.json` stores them, and what an answer to each consists of. */
import * as z from "zod"
import { verdicts } from "./bank/changes/change.ts"
import { changes } from "./bank/changes/index.ts"
import { explanations } from "./bank/explanations.ts"
import { findItem } from "./bank/topics.ts"

/**
 * Break a flawed Raft. `start` are the moves that lead to the cluster state on the exam paper, and `solution` is one
 * shortest win.
 */
const breakQuestion = z.object({
  kind: z.literal("break"),
  flaw: z.string(),
  start: z.string(),
  solution: z.string(),
  /** The most moves that earn all points. */
  limit: z.int(),
})

/** Who can win, and which entries are safe? There is one log for each server. */
const logsQuestion = z.object({
  kind: z.literal("logs"),
  logs: z.array(z.array(z.object({ term: z.int(), command: z.string() })).readonly()).readonly(),
})

const nonEmptyText = z.string().trim().min(1, "expected some text")

const printedText = (maxLength: number) =>
  nonEmptyText.max(maxLength, `expected at most ${maxLength} characters, so that it fits the page: shorten it`)

// `exam.json` stores the course's changes and explanations as ids. It stores a teacher's own in full, so that grading
// needs no other file.
export const ownChange = z.strictObject({ text: printedText(250), verdict: z.enum(verdicts), why: nonEmptyText })

export const ownExplanation = z.strictObject({
  text: printedText(400),
  rubric: z
    .array(nonEmptyText)
    .length(3, "expected three things that a good answer says, for 2 points each")
    .readonly(),
})

export type OwnChange = Readonly<z.infer<typeof ownChange>>
export type OwnExplanation = Readonly<z.infer<typeof ownExplanation>>

/** Is each of these changes unsafe, slow or harmless? */
const changesQuestion = z.object({ kind: z.literal("changes"), changes: z.array(z.string().or(ownChange)).readonly() })

const explainQuestion = z.object({ kind: z.literal("explain"), explanation: z.string().or(ownExplanation) })

export const question = z.discriminatedUnion("kind", [breakQuestion, logsQuestion, changesQuestion, explainQuestion])

export type ExamQuestion = Readonly<z.infer<typeof question>>
export type BreakQuestion = Extract<ExamQuestion, { kind: "break" }>
export type LogsQuestion = Extract<ExamQuestion, { kind: "logs" }>
export type ChangesQuestion = Extract<ExamQuestion, { kind: "changes" }>
export type ExplainQuestion = Extract<ExamQuestion, { kind: "explain" }>

export const changesIn = (question: ChangesQuestion): readonly OwnChange[] =>
  question.changes.map((change) => (typeof change === "string" ? findItem(changes, change) : change))

export const explanationIn = ({ explanation }: ExplainQuestion): OwnExplanation =>
  typeof explanation === "string" ? findItem(explanations, explanation) : explanation

export const pointsFor: Readonly<Record<ExamQuestion["kind"], number>> = { break: 8, logs: 6, changes: 6, explain: 6 }

/**
 * The points for an answer that reaches the goal, but with more moves than the limit. No answer that misses the goal
 * earns more than this.
 */
export const pointsOverMoveLimit = 3

export const totalPoints = (questions: readonly ExamQuestion[]): number =>
  questions.reduce((sum, { kind }) => sum + pointsFor[kind], 0)

const parts: Readonly<Record<ExamQuestion["kind"], readonly string[]>> = {
  break: [""],
  logs: ["a", "b"],
  changes: ["a", "b", "c", "d"],
  explain: [""],
}

/**
 * The fields in which a student answers, such as `1`, or `2a` and `2b`.
 * @param number  the question's number, from 1
 */
export const answerFieldsOf = ({ kind }: ExamQuestion, number: number): readonly string[] =>
  parts[kind].map((part) => `${number}${part}`)

/**
 * The name of the field in which the teacher enters a question's points by hand. Those points replace the automatic
 * ones.
 */
export const pointsField = (number: number): string => `${number} points`

/** What was written in each field. A field that is missing counts as empty. */
export type ExamAnswers = Readonly<Record<string, string>>

/** The result for one question. */
export interface QuestionResult {
  /** `null` until a person has graded an explanation. */
  readonly points: number | null
  /** The explanation of the points, for the student. A remark may be about one move, or one part. */
  readonly remarks: readonly { readonly move?: string; readonly isRight?: boolean; readonly text: string }[]
  /** Why a person should review the answer: it may have a slip of the pen, or two meanings. */
  readonly reviewNotes: readonly string[]
}
