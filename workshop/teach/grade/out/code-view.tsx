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

export function Code({ files, folder }: CodeProps) {
  if (!files) return <p>Its code cannot be shown, because its archive in submissions/ is missing or damaged.</p>
  if (files.size === 0) return <p>The student has not changed the skeleton.</p>

  return (
    <div class="code">
      {[...files].map(([path, bytes]) => (
        <File path={path} text={String(bytes)} isOpen={files.size === 1} />
      ))}
      {folder && (
        <p class="soft">
          These files are also in <a href={folder.address}>{folder.path}/</a>
        </p>
      )}
    </div>
  )
}

function File({ path, text, isOpen }: { readonly path: string; readonly text: string; readonly isOpen: boolean }) {
  const lines = withUnixLines(text).trimEnd().split("\n")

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
