/** Finds the student that each of the instructor's comments is for. */
import type { Stage } from "../../../course/stages.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import type { Roster, Student } from "../../people/roster.ts"
import type { CommentFile } from "../settings/comments.ts"
import type { Authors } from "./authors.ts"
import type { GradedProject } from "./submissions.ts"

/** The comments on one student's projects, in Markdown. */
export type Comments = ReadonlyMap<Stage, string>

interface Class {
  readonly roster: Roster
  readonly authors: Authors
  readonly projects: readonly GradedProject[]
}

/**
 * If several files name one student in different ways, as two assistants' may, the student gets them all.
 * @throws UsageError if a file's name fits nobody or several students, or if its project has not been collected
 */
export function commentsByStudent(files: readonly CommentFile[], theClass: Class): ReadonlyMap<Student, Comments> {
  const byStudent = new Map<Student, Map<Stage, string>>()

  for (const file of files.filter(({ text }) => text !== "")) {
    for (const student of recipientsOf(file, theClass)) {
      const comments = byStudent.get(student) ?? new Map<Stage, string>()
      const earlier = comments.get(file.stage)
      comments.set(file.stage, earlier === undefined ? file.text : `${earlier}\n\n${file.text}`)
      byStudent.set(student, comments)
    }
  }

  return byStudent
}

function recipientsOf({ path, stage, name }: CommentFile, { roster, authors, projects }: Class): readonly Student[] {
  const errorWith = (problem: string): UsageError => new UsageError(`${path}: ${problem}`)

  if (!projects.some((project) => project.stage === stage)) {
    throw errorWith(`project ${stage.n} has not been collected; collect it, or move this comment to its project`)
  }

  const owner = roster.students.find(({ folderName }) => folderName === name.normalize())
  return owner ? [owner] : authors.named(name, (problem) => errorWith(`${problem}. Rename or remove this comment`))
}
