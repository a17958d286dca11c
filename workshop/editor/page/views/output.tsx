/** Shows what a lesson's command has found, and below that its report. */
import { useLayoutEffect, useRef } from "preact/hooks"
import { describeCommand } from "../../command-names.ts"
import type { CommandOutput } from "../command-runner.ts"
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

  // The end of the report stays in view, unless the student has scrolled away from it.
  const { output } = commands
  const panel = useRef<HTMLDivElement>(null)
  const wasAtEnd = !panel.current || isAtEnd(panel.current)
  useLayoutEffect(() => {
    if (wasAtEnd) panel.current?.scrollTo(0, panel.current.scrollHeight)
  }, [output?.text])

  // What has gone wrong matters more than the report's end, and a hint is read from its beginning.
  const problem = output && problemOf(output)
  useLayoutEffect(() => {
    if (problem !== undefined || output?.command.kind === "hint") panel.current?.scrollTo(0, 0)
  }, [output?.state])

  return (
    <div
      ref={panel}
      id="output"
      class="panel"
      tabindex={0}
      role="region"
      aria-label="Output"
      data-state={output?.state.kind}
    >
      {output && <Heading session={session} output={output} />}
      {problem !== undefined && (
        <p class="problem">
          <LinkedText session={session} text={problem} />
        </p>
      )}
      <pre translate={false}>
        <span ref={ruler} class="ruler" aria-hidden="true">
          0
        </span>
        <LinkedText session={session} text={output?.text ?? ""} />
      </pre>
    </div>
  )
}

function problemOf({ state }: CommandOutput): string | undefined {
  if (state.kind === "running") return undefined
  return state.kind === "stopped" ? state.reason : state.finding?.violation
}

function Heading({ session, output }: SessionProps & { readonly output: CommandOutput }) {
  const { command, state, isOutdated } = output
  const finding = state.kind === "finished" ? state.finding : null
  const colour = finding?.passes ? "good" : "bad"

  return (
    <div class="heading">
      <h2 class={finding && !isOutdated ? colour : undefined} aria-live="polite">
        {formatTitle(output)}
      </h2>
      {finding?.scene !== undefined && (
        <button class="next" onClick={() => void session.openLab(finding.scene)}>
          See it in the lab
        </button>
      )}
      {state.kind === "running" ? (
        <button onClick={() => session.commands.stop()}>Stop</button>
      ) : (
        <button onClick={() => void session.run(command)}>Run again</button>
      )}
      <span class={isOutdated ? "out-of-date" : "out-of-date reserved"}>Your code has changed</span>
    </div>
  )
}

function formatTitle({ command, state }: CommandOutput): string {
  const name = describeCommand(command)

  switch (state.kind) {
    case "running":
      return `${name}: running …`
    case "stopped":
      return `${name}: no result`
    case "finished":
      if (!state.finding) return name
      return `${state.finding.passes ? "✔" : "✘"} ${state.finding.title}`
  }
}
