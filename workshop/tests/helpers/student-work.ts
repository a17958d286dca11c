/**
 * Code for the tools' tests to work on. No test may quote a reference solution, because whoever tidies the solution
 * would then have to fix the test. A test therefore plants a bug by its name, or edits model-written work on the whole
 * course, which was written from the pages alone and does not change with the solutions.
 */
import { readFileSync } from "node:fs"
import { join, posix } from "node:path"
import { readSkeletons } from "../../course/skeletons.ts"
import { folder, stages, type Stage } from "../../course/stages.ts"
import { filesIn } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { findBug } from "../../raft/loader/changed-rafts.ts"
import { codeSourceFor, subjectFromFiles, type CodeSource } from "../../test-runner/compile/code-source.ts"
import { applyEdits, type Edit } from "../../test-runner/suite/mutants.ts"

/** Its files end in `.txt`, so that our compiler, linter and formatter leave them as the student wrote them. */
const workFolder = "tests/verification/student-work"

const read = (path: string): string => readFileSync(join(courseRoot, path), "utf8")

/**
 * The files that the student has written, by their paths in `projects/`.
 * @param project  a project's folder, such as `04-the-log`. By default, all projects
 */
export function writtenByStudent(project = "."): ReadonlyMap<string, string> {
  const inProjects = (path: string) => path.replace(workFolder, "projects").replace(/\.txt$/, "")
  return new Map(filesIn(posix.join(workFolder, project)).map((path) => [inProjects(path), read(path)]))
}

/** The skeletons, with the student's files in place of some. */
export function studentProjectFiles(): ReadonlyMap<string, string> {
  return new Map([...Object.entries(readSkeletons()), ...writtenByStudent()])
}

/** The student's version of a file, such as `projects/04-the-log/index.ts`. */
export function studentFile(path: string): string {
  return read(`${path.replace("projects", workFolder)}.txt`)
}

/**
 * The reference solution to a bug's project, with that bug planted, by the files' paths in `projects/`.
 * @param id  the bug's name in a `bugs.diff`, such as `vote-twice`
 */
export function solutionWithBug(id: string): ReadonlyMap<string, string> {
  const { stage, bug } = findBug(id, stages)
  const paths = filesIn(folder("solutions", stage))
  const files = new Map(paths.map((path) => [path.replace("solutions", "projects"), read(path)]))

  return withEdits(files, stage, bug.edits)
}

/** The files of one project as the student has them, with these edits. */
export function editedStudentFiles(stage: Stage, edits: readonly Edit[]): ReadonlyMap<string, string> {
  const skeletons = Object.entries(readSkeletons(folder("projects", stage)))
  return withEdits(new Map([...skeletons, ...writtenByStudent(stage.name)]), stage, edits)
}

/** @throws Error if an edit does not fit, or names a file that is not among these */
function withEdits(
  files: ReadonlyMap<string, string>,
  stage: Stage,
  edits: readonly Edit[],
): ReadonlyMap<string, string> {
  const edited = new Map(files)

  for (const edit of edits) {
    const path = `${folder("projects", stage)}/${edit.file ?? "index.ts"}`
    edited.set(path, applyEdits(edited.get(path) ?? "", [edit], path))
  }

  return edited
}

/** The same files for a suite to run, on the reference solutions to the earlier projects. */
export function editedStudentWork(stage: Stage, edits: readonly Edit[]): CodeSource {
  return codeSourceFor(subjectFromFiles("mine", stage, editedStudentFiles(stage, edits)), stage, "reference")
}
