/**
 * Describes what a step did: the fields that it changed, and its effects. This works on any kind of state, so it also
 * shows the fields that a chapter of project 11 adds, and those that a student has added.
 */
import { showOnOneLine, withoutBuckets } from "#suite"
import { isDeepStrictEqual, types } from "#host/values"
import * as shapes from "../shapes.ts"
import { termsOf } from "../reference.ts"

/** Longer values are abridged, so that a state fits in a few lines. */
const limits = { characters: 24, items: 7, depth: 3 }

/** More fields than a step of Raft ever changes. A state machine may change any number. */
const maxChanges = 16

/** A student's state may contain a cycle, so we look for its changes only this deep. */
const maxNesting = 6

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  const isCollection = Array.isArray(value) || types.isMap(value) || types.isSet(value)
  return typeof value === "object" && value !== null && !isCollection
}

/** Formats a value briefly, for example as `{ voters: [n1, n2], data: <300 characters> }`. */
export function formatBriefly(original: unknown, depth = limits.depth): string {
  const value = withoutBuckets(original)
  if (typeof value === "string") {
    if (value.length > limits.characters) return `<${value.length} characters>`
    return /^[a-z]\w*$/i.test(value) ? value : showOnOneLine(value)
  }
  if (!isRecord(value) && !Array.isArray(value)) return showOnOneLine(value)
  if (depth === 0) return "…"

  if (Array.isArray(value)) return `[${abridged(value, (item) => formatBriefly(item, depth - 1))}]`
  const fields = abridged(Object.entries(value), ([key, item]) => `${key}: ${formatBriefly(item, depth - 1)}`)
  return fields === "" ? "{}" : `{ ${fields} }`
}

/** Lists all items of a short list, and both ends of a long one. */
export function abridged<T>(items: readonly T[], format: (item: T) => string, separator = ", "): string {
  if (items.length <= limits.items) return items.map(format).join(separator)

  const first = items.slice(0, 3).map(format)
  const last = items.slice(-2).map(format)
  return [...first, `… ${items.length - first.length - last.length} more …`, ...last].join(separator)
}

/** Lists the fields in which `after` differs from `before`, with their values in `after`: `reading.round 2`. */
export function changedFields(before: unknown, after: unknown, path = "", nesting = 0): readonly string[] {
  if (isDeepStrictEqual(before, after)) return []
  if (nesting > maxNesting) return [`${path} …`]

  const log = path === "log" ? shapes.log.safeParse(after).data : undefined
  if (log) {
    const base = log.base.index === 0 ? "" : ` after a base at ${log.base.index}`
    return [`${path} ${log.entries.length === 0 ? "empty" : `with terms ${termsOf(log)}`}${base}`]
  }

  const contents = withoutBuckets(after)
  if (contents !== after) return changedFields(withoutBuckets(before), contents, path, nesting)

  // In a long array that keeps its length, only the items that have changed are of interest.
  if (Array.isArray(before) && Array.isArray(after) && before.length === after.length && after.length > limits.items) {
    return after.flatMap((item, i) => changedFields(before[i], item, `${path}[${i}]`, nesting + 1))
  }

  const isAppendedTo =
    Array.isArray(before) && Array.isArray(after) && isDeepStrictEqual(after.slice(0, before.length), before)
  if (isAppendedTo && before.some(isRecord)) {
    return [`${path} […, ${formatBriefly(after.slice(before.length)).slice(1)}`]
  }

  if (!isRecord(before) || !isRecord(after)) return [`${path} ${formatBriefly(after)}`]

  const keys = [...new Set([...Object.keys(after), ...Object.keys(before)])]
  const inner = keys.flatMap((key) => {
    const isRemoved = !Object.hasOwn(after, key) && before[key] !== undefined
    return isRemoved ? [`${key} removed`] : changedFields(before[key], after[key], key, nesting + 1)
  })
  if (path === "" || inner.length === 0) return inner

  // Several changes in one record share its name: `reading { round 2, acks [] }`.
  return inner.length === 1 ? [`${path}.${inner.join()}`] : [`${path} { ${abridged(inner, String)} }`]
}

/** Like `changedFields`, for a state whose values are too large to show: `checkpoint.index`, `service.machine`. */
export function namesOfChangedFields(before: object, after: object): readonly string[] {
  const changedKeys = (old: unknown, now: unknown): readonly string[] =>
    isRecord(old) && isRecord(now) ? Object.keys(now).filter((key) => !isDeepStrictEqual(old[key], now[key])) : []

  return changedKeys(before, after).flatMap((key) => {
    const inner = changedKeys(Reflect.get(before, key), Reflect.get(after, key))
    return inner.length === 0 ? [key] : inner.map((name) => `${key}.${name}`)
  })
}

/** An effect of a step, or an output of a replica. */
interface Typed {
  readonly type: string
}

/** What a step has returned. */
export interface Reaction {
  readonly after: unknown
  readonly effects: readonly Typed[]
}

export const doesNothing = (before: unknown, { after, effects }: Reaction): boolean =>
  effects.length === 0 && isDeepStrictEqual(before, after)

/** Describes a step's result, such as `sets commitIndex 3; returns apply 3; sends AppendEntries to n2 n3`. */
export function formatReaction(before: unknown, reaction: Reaction): string {
  if (doesNothing(before, reaction)) return "does nothing"

  const { after, effects } = reaction
  const changes = changedFields(before, after)
  const messages = effects.flatMap((effect) =>
    "message" in effect && isRecord(effect.message) ? [effect.message] : [],
  )
  const others = effects.filter((effect) => !("message" in effect))

  const shown = changes.length > maxChanges ? [...changes.slice(0, maxChanges), "…"] : changes
  const clauses = [changes.length === 0 ? "changes no field" : `sets ${shown.join(", ")}`]
  if (others.length > 0) clauses.push(`returns ${abridged(others, formatEffect)}`)
  if (messages.length > 0) clauses.push(`sends ${formatMessages(messages, after)}`)
  return clauses.join("; ")
}

/** The fields that tell two effects of one type apart. The others are too long for a summary. */
const identifyingFields = ["index", "read", "to", "client", "leader"]

function formatEffect(effect: Typed): string {
  const values = Object.entries(effect).flatMap(([key, value]) => (identifyingFields.includes(key) ? [value] : []))
  const reply = "reply" in effect && isRecord(effect.reply) ? [effect.reply["value"]] : []

  // The first word of an error reply, such as UNKNOWN, says what kind of error it is.
  const shortReply = reply.map((value) => (typeof value === "string" ? value.replace(/^([A-Z]+) .*/, "$1") : value))
  return [effect.type, ...[...values, ...shortReply].map((value) => formatBriefly(value))].join(" ")
}

/** The fields of a message that are short, and that the receiver's reaction depends on most. */
const decisiveFields = ["success", "voteGranted", "prevLogIndex", "round", "offset", "done", "received", "installed"]

/** Lists messages, with those that differ only in their receivers together: `Confirm (round 2) to n2 n3`. */
function formatMessages(messages: readonly Readonly<Record<string, unknown>>[], sender: unknown): string {
  const currentTerm = isRecord(sender) ? sender["currentTerm"] : undefined

  const receivers = new Map<string, unknown[]>()
  for (const message of messages) {
    const details = decisiveFields.filter((key) => key in message).map((key) => `${key} ${formatBriefly(message[key])}`)
    if (message["term"] !== currentTerm) details.unshift(`term ${formatBriefly(message["term"])}`)
    if (Array.isArray(message["entries"])) details.push(formatEntryCount(message["entries"].length))

    const text = String(message["type"]) + (details.length === 0 ? "" : ` (${details.join(", ")})`)
    receivers.set(text, [...(receivers.get(text) ?? []), message["to"]])
  }

  return abridged([...receivers], ([text, ids]) => `${text} to ${abridged(ids, String, " ")}`)
}

const formatEntryCount = (count: number): string => (count === 1 ? "1 entry" : `${count} entries`)
