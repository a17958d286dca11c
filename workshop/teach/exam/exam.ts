/**
 * Makes an exam, with one exam paper for each student, and reads it back from `exam.json`. Answers are graded against
 * these stored papers, so grading does not depend on generating the same papers again.
 */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { UsageError } from "../../lib/usage-error.ts"
import { messageOf } from "../../lib/text/style.ts"
import { createPaperMaker, planExam, randomFor, type ExamChoice } from "../../exam/exam-paper.ts"
import { question, type ExamQuestion } from "../../exam/questions.ts"
import type { ExamRafts } from "../../exam/rafts.ts"
import { requireKnownFormat } from "../format.ts"
import { formatPerson, person, type Person } from "../people/person.ts"

/** One student's exam paper. Its `code` is printed on each page, and says which paper a set of answers is for. */
const paper = person.extend({ code: z.string(), questions: z.array(question).readonly() })

const examFormat = 1

const exam = z.object({
  format: z.number().optional(),
  title: z.string(),
  seed: z.string(),
  papers: z.tuple([paper], paper).readonly(),
})

export type ExamPaper = Readonly<z.infer<typeof paper>>
export type Exam = Readonly<z.infer<typeof exam>>

export const examFile = "exam.json"

interface ExamOptions extends ExamChoice {
  readonly title: string
  readonly seed: string
}

/**
 * Makes an exam paper for each student. Adding students to the end of the list does not change the others' papers.
 * @param onPaper  called with the number of papers made so far
 */
export function makeExam(
  people: readonly Person[],
  options: ExamOptions,
  rafts: ExamRafts,
  onPaper: (done: number) => void,
): Exam {
  const { title, seed } = options
  const questionsFor = createPaperMaker(seed, planExam(seed, options), rafts)
  const codes = new Set<string>()

  const papers = people.map((student, i) => {
    const questions = questionsFor(formatPerson(student))
    const code = newCode(questions, codes)
    onPaper(i + 1)
    return { ...student, code, questions }
  })

  return exam.parse({ format: examFormat, title, seed, papers })
}

/**
 * The letters that a paper's code is made of. They are all consonants, so that a spreadsheet does not take a code for a
 * number or a date.
 */
const codeLetters = Array.from("BCDFGHJKLMNPRSTWXZ")
const codeLength = 5

/**
 * Returns a code that is not in `taken`, and adds it there. The code is derived from the questions, so the papers of
 * another exam get other codes.
 */
function newCode(questions: readonly ExamQuestion[], taken: Set<string>): string {
  const random = randomFor(JSON.stringify(questions))

  for (;;) {
    const code = Array.from({ length: codeLength }, () => random.pick(codeLetters)).join("")
    if (taken.has(code)) continue

    taken.add(code)
    return code
  }
}

/** @throws UsageError if the folder is not an exam's */
export function readExam(folder: string): Exam {
  const file = join(folder, examFile)
  if (!existsSync(file)) throw new UsageError(`${folder}: expected the folder that "exam make" wrote, with ${examFile}`)

  try {
    const json: unknown = JSON.parse(readFileSync(file, "utf8"))
    requireKnownFormat(file, json, examFormat)
    return exam.parse(json)
  } catch (error) {
    if (error instanceof UsageError) throw error

    const reason = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error)
    throw new UsageError(`${file}: expected the file as "exam make" wrote it\n${reason}`)
  }
}
