/** One student's work on the whole course, which was written from the pages alone. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { readSkeletons } from "../../course/skeletons.ts"
import { filesIn } from "../../lib/files.ts"
import { root } from "../../lib/root.ts"

/** Its files end in `.txt`, so that our compiler, linter and formatter leave them as the student wrote them. */
const workFolder = "tests/verification/student-work"

/** The skeletons, with the student's files in place of some. */
export function studentProjectFiles(): ReadonlyMap<string, string> {
  const files = new Map(Object.entries(readSkeletons()))

  for (const path of filesIn(workFolder)) {
    const inProjects = path.replace(workFolder, "projects").replace(/\.txt$/, "")
    files.set(inProjects, readFileSync(join(root, path), "utf8"))
  }

  return files
}
