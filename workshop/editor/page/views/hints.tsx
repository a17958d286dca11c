/** Hints come one at a time, and only when the student asks, since later hints give more away. */
import { useLayoutEffect, useRef } from "preact/hooks"
import { capitalize } from "../../../lib/text/capitalize.ts"
import { Prose } from "../../../web/prose.tsx"
import type { ShownFailure } from "../../protocol.ts"
import type { SessionProps } from "../editor-session.ts"
import type { OpenHint } from "../test-watcher.ts"
import { ProseWithCommands } from "./linked-text.tsx"

export function HintButton({
  session: { tests },
  shown: { id, hints },
}: SessionProps & { readonly shown: ShownFailure }) {
  if (hints.length === 0) return null

  const { openHints } = tests.state
  const next = hints.find(({ title }) => !openHints.some((open) => open.title === title))
  const open = (): void => {
    if (next) tests.setOpenHints([{ ...next, test: id }, ...openHints])
  }

  return (
    <button aria-disabled={!next} onClick={open}>
      {next ? `Show hint ${hints.indexOf(next) + 1} of ${hints.length}` : "No more hints"}
    </button>
  )
}

/** The latest hint comes first, so that it appears right below its button. */
export function OpenHints({ session }: SessionProps) {
  return (
    <div aria-live="polite">
      {session.tests.state.openHints.map((hint) => (
        <HintView key={hint.title} session={session} hint={hint} />
      ))}
    </div>
  )
}

function HintView({ session, hint }: SessionProps & { readonly hint: OpenHint }) {
  const { tests } = session
  const { title, body } = hint
  const isForAnotherTest = !tests.state.verdict?.failure?.hints.some((each) => each.title === title)
  const close = (): void => tests.setOpenHints(tests.state.openHints.filter((open) => open !== hint))

  const element = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => void element.current?.scrollIntoView({ block: "nearest" }), [])

  return (
    <div ref={element} class="hint">
      <button class="link close" aria-label="Close this hint" onClick={close}>
        Close
      </button>
      <h3>
        <Prose text={capitalize(title)} />
        {isForAnotherTest && <small> (a hint for test {hint.test})</small>}
      </h3>
      {body.split(/\n{2,}/).map((paragraph) => (
        <p key={paragraph}>
          <ProseWithCommands session={session} text={paragraph} />
        </p>
      ))}
    </div>
  )
}
