/** Names what a student has handed in, including the notes and tests that no run needs. */
import { readSkeletons, withUnixLines } from "../../../course/skeletons.ts"
import { memoize } from "../../../lib/memoize.ts"
import { clip, oneLine } from "../../../lib/text/style.ts"
import { limits } from "../../../test-runner/sandbox/graded-files.ts"
import type { SubmittedFile } from "./submitted-file.ts"
import type { UploadContents } from "./upload-contents.ts"

const maxPathLength = 200

const textsIn = memoize((folder: string) => new Set(Object.values(readSkeletons(folder)).map(withUnixLines)))

/** Leaves out the files that are still the same as ours, of which a whole `projects/` has hundreds. */
export function ownFilesIn({ files }: UploadContents): readonly string[] {
  return files.filter((file) => !isOurs(file)).map(({ path }) => clip(oneLine(path), maxPathLength))
}

function isOurs({ size, read }: SubmittedFile): boolean {
  return read !== null && size <= limits.bytesPerFile && textsIn("projects").has(withUnixLines(String(read())))
}
