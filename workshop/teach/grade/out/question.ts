/** The form of what `grade` asks or tells the instructor. */
import type { Student } from "../../people/roster.ts"

export interface OpenQuestion {
  /** What is the matter, and what to do. */
  readonly text: string
  /** A line or two for each case. Where a setting is the answer, they can be copied to `course.yaml`. */
  readonly cases: readonly string[]
}

/** Names a student for `course.yaml`. JSON's quotes are also YAML's. */
export const quoteStudent = ({ student, id, email }: Student): string => JSON.stringify(email ?? id ?? student)
