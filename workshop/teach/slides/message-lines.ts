/*
 * Reads the lines of a `messages` figure. The first names the servers, and each of the others is a step:
 *
 *     n1 n2 [n3 disk]                               brackets hold the parts of one machine
 *     n1 -> n2: RequestVote, term 2                 a message
 *     n1 -x n3: RequestVote, term 2                 a message that is lost
 *     n2: votes for n1                              a local event
 *     n2 ~> n1: yes                                 a slow message, which left at its sender's first local event
 *     ! n2 -> n3: yes                               the message or event that does the harm
 *     n2: terms 1 1 3                               its log
 *     n1: leads term 1 | n3: leads term 1           several things in one step
 */

export type FigureEvent = { readonly from: string; readonly label: string; readonly doesHarm: boolean } & (
  { readonly kind: "local" } | { readonly kind: "message" | "lost" | "slow"; readonly to: string }
)

/** The names in a figure's first line, and those of them that are in brackets. */
export function parseHead(line: string): { readonly names: readonly string[]; readonly machine: readonly string[] } {
  const namesIn = (text = ""): readonly string[] => text.match(/\w+/g) ?? []
  return { names: namesIn(line), machine: namesIn(/\[.*\]/.exec(line)?.[0]) }
}

const eventPattern = /^(?<harm>! )?(?<from>\w+)(?: (?<arrow>->|-x|~>) (?<to>\w+))?: (?<label>.+)$/

/** The events of one step. A mistyped one has no server, so it is not drawn, and `npm run tidy` reports it. */
export const parseStep = (line: string): readonly FigureEvent[] => line.split(" | ").map(parseEvent)

function parseEvent(text: string): FigureEvent {
  const { harm, from = "", arrow, to, label = text } = eventPattern.exec(text)?.groups ?? {}
  const event = { from, label, doesHarm: harm !== undefined }
  if (to === undefined) return { ...event, kind: "local" }

  if (arrow === "-x") return { ...event, kind: "lost", to }
  if (arrow === "~>") return { ...event, kind: "slow", to }
  return { ...event, kind: "message", to }
}
