/**
 * Shows a submission's code in the student's page, as text. The page links only to the folder, because a browser
 * downloads a `.ts` file instead of showing it, and may take a file that it does not know for HTML.
 */
import { withUnixLines } from "../../../course/skeletons.ts"
import { count } from "../../../lib/text/style.ts"
import type { ProjectFiles } from "../facts/facts.ts"

interface CodeProps {
  /** `undefined` if this copy of the course folder lacks them. */
  readonly files: ProjectFiles | undefined
  /** The folder in `out/` that has the same files, if there is one. */
  readonly folder: { readonly path: string; readonly address: string } | undefined
}

/** Several times a whole course's work. A submission may have millions of lines, which would exhaust our memory. */
const maxLines = 20_000

export function Code({ files, folder }: CodeProps) {
  if (!files) return <p>Its code cannot be shown, because its archive in submissions/ is missing or damaged.</p>
  if (files.size === 0) return <p>The student has not changed the skeleton.</p>

  const shown = linesThatFit(files)

  return (
    <div class="code">
      {[...shown].map(([path, lines]) => (
        <File path={path} lines={lines} isOpen={files.size === 1} />
      ))}
      {shown.size < files.size && (
        <p class="question">
          The code is too long for this page, which leaves out {count(files.size - shown.size, "file")}. Its archive in
          submissions/ has all of it.
        </p>
      )}
      {folder && (
        <p class="soft">
          These files are also in <a href={folder.address}>{folder.path}/</a>
        </p>
      )}
    </div>
  )
}

/** The lines of the first files, as far as they fit on the page. */
function linesThatFit(files: ProjectFiles): ReadonlyMap<string, readonly string[]> {
  const shown = new Map<string, readonly string[]>()
  let total = 0

  for (const [path, bytes] of files) {
    const lines = withUnixLines(String(bytes)).trimEnd().split("\n")
    total += lines.length
    if (total > maxLines) break

    shown.set(path, lines)
  }

  return shown
}

interface FileProps {
  readonly path: string
  readonly lines: readonly string[]
  readonly isOpen: boolean
}

function File({ path, lines, isOpen }: FileProps) {
  return (
    <details open={isOpen}>
      <summary>
        <b>{path}</b> <span class="soft">({count(lines.length, "line")})</span>
      </summary>
      <pre>
        {lines.map((line) => (
          <span>{`${line}\n`}</span>
        ))}
      </pre>
    </details>
  )
}
