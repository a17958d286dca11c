/** Reads the instructor's comments: a Markdown file for each student and project, in the course folder. */
import { existsSync, statSync } from "node:fs"
import { join } from "node:path"
import { stages, type Stage } from "../../../course/stages.ts"
import { messageOf } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { readText } from "../../text-files.ts"
import { courseFiles } from "./layout.ts"
import { instructorsFilesIn } from "./private-files.ts"

export interface CommentFile {
  readonly path: string
  readonly stage: Stage
  /** The file's name without `.md`, which stands for a student. */
  readonly name: string
  readonly text: string
}

/** The folder for the comments on a project, relative to the course folder. */
export const commentsFolderOf = ({ name }: Stage): string => `${courseFiles.comments}/${name}`

const commentPath = /^(?<project>[^/]+)\/(?<name>[^/]+)\.md$/i

/** @throws UsageError if there is a file among the comments that would reach no student */
export function readComments(courseFolder: string): readonly CommentFile[] {
  const folder = join(courseFolder, courseFiles.comments)

  return filesAmongComments(folder).map((file) => {
    const path = join(folder, file)
    const { project, name } = commentPath.exec(file)?.groups ?? {}
    const stage = stages.find((each) => each.name === project)
    if (!stage || name === undefined) {
      throw new UsageError(
        `${path}: expected a comment to be named after its project and its student, as in ${courseFiles.comments}/04-the-log/ada@example.edu.md`,
      )
    }

    return { path, stage, name, text: readText(path).trimEnd() }
  })
}

function filesAmongComments(folder: string): readonly string[] {
  if (!existsSync(folder)) return []
  if (!statSync(folder).isDirectory()) throw new UsageError(`${folder}: expected a folder`)

  try {
    return instructorsFilesIn(folder)
  } catch (error) {
    throw new UsageError(messageOf(error))
  }
}
