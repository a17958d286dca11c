import type { Operation } from "../../../projects/09-simulation/contract.ts"
import type { Value } from "./claim.ts"

/**
 * Reads Jepsen's histories, which are in EDN (https://github.com/edn-format/edn): a map for each invocation and each
 * return, in order, either in a vector or one per line.
 */

/** A map is represented as a list in which each key precedes its value. */
type Edn = string | number | boolean | null | readonly Edn[]

const tokens = /"((?:[^"\\]|\\.)*)"|([[({])|([\])}])|([^\s,[\](){}"]+)|;.*/g

/** Reads a list up to its closing bracket, or to the end of the text. */
function readList(words: Iterator<RegExpExecArray>): readonly Edn[] {
  const list: Edn[] = []
  for (let next = words.next(); !next.done; next = words.next()) {
    const { 1: quoted, 2: opening, 3: closing, 4: word } = next.value
    if (closing !== undefined) return list
    if (opening !== undefined) list.push(readList(words))
    if (quoted !== undefined) list.push(quoted.replace(/\\(.)/g, "$1"))
    if (word !== undefined) list.push(word === "nil" ? null : word)
  }
  return list
}

/** Like `Array.isArray`, but also for read-only lists. */
const isList = (value: Edn | undefined): value is readonly Edn[] => Array.isArray(value)

const textOf = (value: Edn | undefined): string => (isList(value) ? JSON.stringify(value) : String(value))

const toValue = (value: Edn | undefined): Value => (value === null || value === undefined ? null : textOf(value))

/** The value of a field; `null` if the map does not have it. */
function field(map: readonly Edn[], name: string): Edn {
  const at = map.indexOf(name)
  return (at === -1 ? null : map[at + 1]) ?? null
}

/** @throws Error naming the invalid event */
export function readEdn(text: string): readonly Operation[] {
  const parsed = readList(text.matchAll(tokens))
  const [first] = parsed
  const events = isList(first) && isList(first[0]) ? first : parsed
  const open = new Map<Edn, { readonly asked: readonly Edn[]; readonly invoked: number }>()
  const history: Operation[] = []
  for (const [time, event] of events.entries()) {
    if (!isList(event)) throw new Error(`event ${time} is not a map: ${textOf(event)}`)
    const [process, type] = [field(event, ":process"), field(event, ":type")]
    const request = open.get(process)
    if (type === ":invoke") open.set(process, { asked: event, invoked: time })
    if (type === ":ok") {
      if (!request) throw new Error(`event ${time}: process ${textOf(process)} has no open request`)
      history.push(toOperation(request.asked, event, request.invoked, time))
    }
    if (type === ":info" && request) history.push(toOperation(request.asked, event, request.invoked, null))
    if (type !== ":invoke") open.delete(process) // a request that fails has no effect
  }
  return [...history, ...Array.from(open.values(), ({ asked, invoked }) => toOperation(asked, asked, invoked, null))]
}

function toOperation(
  asked: readonly Edn[],
  answer: readonly Edn[],
  invoked: number,
  returned: number | null,
): Operation {
  const [what, before, after] = [field(asked, ":f"), field(asked, ":value"), field(answer, ":value")]
  const hasKey = isList(before) && (what !== ":cas" || isList(before[1])) // Jepsen puts the key before the value if there are several registers
  const [key, value] = hasKey ? before : ["register", before]
  const base = { client: textOf(field(asked, ":process")), key: textOf(key), invoked, returned }
  switch (what) {
    case ":read":
      return { ...base, type: "read", result: toValue(hasKey && isList(after) ? after[1] : after) }
    case ":write":
      return { ...base, type: "write", value: textOf(value) }
    case ":cas": {
      const [expected, next] = isList(value) ? value : []
      return {
        ...base,
        type: "cas",
        expected: toValue(expected),
        value: textOf(next),
        done: returned === null ? null : true,
      }
    }
    default:
      throw new Error(`event ${invoked}: unknown operation ${textOf(what)}; expected :read, :write or :cas`)
  }
}
