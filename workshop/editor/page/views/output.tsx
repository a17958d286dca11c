/** Shows what a lesson's command prints. */
import { useLayoutEffect, useRef } from "preact/hooks"
import type { SessionProps } from "../editor-session.ts"
import { LinkedText } from "./linked-text.tsx"

/** With fewer columns, a command's tables fall apart. A phone scrolls sideways instead. */
const minColumns = 44

const isAtEnd = ({ scrollTop, clientHeight, scrollHeight }: Element): boolean =>
  scrollTop + clientHeight >= scrollHeight - 2

export function Output({ session }: SessionProps) {
  const { commands } = session
  const ruler = useRef<HTMLSpanElement>(null)

  useLayoutEffect(() => {
    commands.measureColumns = () => {
      const characterWidth = ruler.current?.getBoundingClientRect().width ?? 0
      const width = ruler.current?.parentElement?.clientWidth ?? 0
      const scrollBarColumns = 1
      return Math.max(minColumns, Math.floor(width / characterWidth) - scrollBarColumns || 0)
    }
  }, [])

  // As in a terminal, the end of the output stays in view, unless the student has scrolled away from it.
  const { output } = commands
  const panel = useRef<HTMLDivElement>(null)
  const wasAtEnd = !panel.current || isAtEnd(panel.current)
  useLayoutEffect(() => {
    if (wasAtEnd) panel.current?.scrollTo(0, panel.current.scrollHeight)
  }, [output?.text])

  return (
    <div ref={panel} id="output" class="panel" tabindex={0} role="region" aria-label="Output">
      <p class="status" role="status">
        <code>{output?.command}</code> {output?.isRunning ? "is running." : "has finished."}{" "}
        {output?.isOutdated && <b class="warning">You have changed your code since it began.</b>}{" "}
        {output?.isRunning ? (
          <button onClick={() => commands.stop()}>Stop</button>
        ) : (
          <button onClick={() => void commands.runAgain()}>Run again</button>
        )}
      </p>
      <pre>
        <span ref={ruler} class="ruler" aria-hidden="true">
          0
        </span>
        <LinkedText session={session} text={output?.text ?? ""} />
      </pre>
    </div>
  )
}
