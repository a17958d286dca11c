/**
 * Shows a text that was written for a terminal. It keeps its colours, and its commands and locations become buttons.
 */
import type { ComponentChildren } from "preact"
import type { Location } from "../../../lib/location.ts"
import { Prose } from "../../../web/prose.tsx"
import { describeCommand } from "../../command-names.ts"
import { looksLikeCommand, parseCommand } from "../../commands.ts"
import { sectionAt } from "../data.ts"
import type { EditorSession, SessionProps } from "../editor-session.ts"

interface TextProps extends SessionProps {
  readonly text: string
}

/** The class that each of a terminal's codes switches on, and the code that switches it off again. */
const styles: Readonly<Record<string, { readonly name: string; readonly off: string }>> = {
  "1": { name: "bold", off: "22" },
  "2": { name: "soft", off: "22" },
  "31": { name: "bad", off: "39" },
  "32": { name: "good", off: "39" },
  "33": { name: "warning", off: "39" },
  "36": { name: "command", off: "39" },
}

export function LinkedText({ session, text }: TextProps) {
  const spans: ComponentChildren[] = []
  let active: readonly { readonly name: string; readonly off: string }[] = []

  // The parts are alternately texts and codes.
  for (const [i, part] of text.split(/\x1b\[(\d+)m/).entries()) {
    if (i % 2 === 1) {
      const style = styles[part]
      active = style ? [...active, style] : active.filter(({ off }) => off !== part)
    } else if (part !== "") {
      const names = active.map(({ name }) => name)
      const isCommand = names.includes("command") && looksLikeCommand(part)
      const content = isCommand ? (
        <CommandLink session={session} text={part} />
      ) : (
        <WithLinks session={session} text={part} />
      )
      spans.push(<span class={names.join(" ")}>{content}</span>)
    }
  }

  return <>{spans}</>
}

/** A command in a sentence ends with the last of its numbers, ids and options. */
const commandInSentence = /npx workshop \w+(?: (?:--[a-z-]+(?: (?:mine|reference))?|\d+(?:[a-z](?:\.\d+)?)?\b))*/
const location = /projects\/[\w/-]+\.(?:ts|md)(?::\d+)?/
const nameInBackticks = /`\w+`/
const marked = new RegExp(`(${commandInSentence.source}|${location.source}|${nameInBackticks.source})`)

function WithLinks({ session, text }: TextProps) {
  const parts = text.split(marked).map((part, i) => {
    if (i % 2 === 0) return part
    if (nameInBackticks.test(part)) return <code>{part.slice(1, -1)}</code>
    if (looksLikeCommand(part)) return <CommandLink session={session} text={part} />

    const [file = "", line] = part.split(":")
    const target = line === undefined ? { file } : { file, line: Number(line) }
    return (
      <LocationLink session={session} location={target}>
        {sectionAt(target)?.title ?? part}
      </LocationLink>
    )
  })
  return <>{parts}</>
}

function CommandLink({ session, text }: TextProps) {
  const command = parseCommand(text)
  if (!command) return <>{text} (needs a terminal)</>

  return (
    <button class="link run-command" onClick={() => void session.run(command)}>
      {describeCommand(command)}
    </button>
  )
}

/** Like `Prose`, for Markdown that may suggest a command. */
export function ProseWithCommands({ session, text }: TextProps) {
  const parts = text.split(/`(npx [^`]+)`/)
  return parts.map((part, i) => (i % 2 === 0 ? <Prose text={part} /> : <CommandLink session={session} text={part} />))
}

/** Leaves out the file if it is the one in the editor. */
export function describeLine({ file, line }: Location, { state }: EditorSession): string {
  const name = file.replace(/^projects\//, "")
  if (line === undefined) return name
  return file === state.shown.file ? `Line ${line}` : `${name}, line ${line}`
}

interface LocationProps extends SessionProps {
  readonly location: Location
  readonly anchor?: string
  readonly children: ComponentChildren
}

export function LocationLink({ session, location: target, anchor, children }: LocationProps) {
  if (!session.canShow(target)) return <>{children}</>

  return (
    <button class="link" onClick={() => session.show(target, anchor)}>
      {children}
    </button>
  )
}
