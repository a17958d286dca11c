/** Shows what the student's code has printed, test by test. */
import { Prose } from "../../../web/prose.tsx"
import type { Printed } from "../../protocol.ts"
import type { EditorSession, SessionProps } from "../editor-session.ts"

export function printedIn({ commands: { output }, tests }: EditorSession): readonly Printed[] {
  const isFromCommand = output !== undefined && !output.isOutdated && output.printed.lines.length > 0
  return isFromCommand ? [output.printed, ...tests.state.printed] : tests.state.printed
}

export const countLines = (printed: readonly Printed[]): number =>
  printed.reduce((sum, { lines }) => sum + lines.length, 0)

export function Console({ session }: SessionProps) {
  const printed = printedIn(session)

  return (
    <div id="console" class="panel" tabindex={0} role="region" aria-label="Console">
      {printed.length === 0 && (
        <p class="soft">
          Your code has printed nothing. What it prints with <code>console.log</code> appears here, if a test or a
          search reaches that line.
        </p>
      )}
      {printed.map(({ title, lines, leftOut }, i) => (
        <details key={title} open={i === 0}>
          <summary>
            <Prose text={title} /> <small>{lines.length === 1 ? "1 line" : `${lines.length} lines`}</small>
          </summary>
          <pre translate={false}>{lines.join("\n")}</pre>
          {leftOut > 0 && <p class="soft">The other {leftOut.toLocaleString("en-US")} are left out.</p>}
        </details>
      ))}
    </div>
  )
}
