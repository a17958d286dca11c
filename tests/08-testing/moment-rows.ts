import { holds, same, settings, show } from "#suite"
import type { Log, RaftNode } from "../../projects/03-planning/contract.ts"
import type { History, Moment } from "../../projects/08-testing/contract.ts"
import { candidate, compacted, entries, leader, server, servers } from "../raft/build.ts"
import { fieldOf, natural, phrasesOf, positionOf, unreadable } from "../raft/notation.ts"
import { emptyHistory } from "../raft/reference.ts"
import { checksOf, reader } from "../raft/rows.ts"
import { becoming, otherCommand, reread, spelled } from "./moments.ts"
import { isIn, project, says, sometimes } from "./project.ts"
import { formatNode } from "../raft/format.ts"
import { formatMoment } from "./format.ts"

/**
 * Moments, written as rows: the servers before | one of them afterwards | the history | the expected verdict: a description.
 *
 *     n1 leader 7, n2 candidate 7 | n2 leader | led 7=n1 | broken: n1 leads, and n2 is elected in the same term
 *
 * `n2 leader 7 log 2 7 commitIndex 1` leads term 7. Unlisted servers are in their initial state. The second cell lists only what
 * changes. In a log, `(4/2) 3` starts after index 4, term 2; `7'` has a different command from `7`; `reread` means equal
 * entries in new objects; `spelled 2 7` has objects as commands. In the history, `committed 2/7` is a term 2 entry
 * that was committed in term 7. If `property` is omitted, each row starts with a property's name.
 */
export const momentRows = (property?: string) =>
  checksOf(
    reader((written) => {
      // Terms in the forties depend on the seed, so that a fixed sentence cannot mention them all.
      const cells = written.map((cell) =>
        cell.replace(/\b4\d\b/g, (term) => String(Number(term) + settings().seedShift)),
      )
      const [name = "", nodes = "", after = "", history = "", verdict = ""] =
        property === undefined ? cells : [property, ...cells]
      const [, how = "", what = ""] = /^([^:]+)(?:: (.+))?$/.exec(verdict) ?? []
      judges(name, momentOf(nodes, after, history), how, what)
    }),
  )

/** Rows of the form: one log | another log | the verdict of Log Matching, which must not depend on which server changed last. */
export const logRows = checksOf(
  reader(([mine = "", theirs = "", verdict = ""]) => {
    const [how = "", what = ""] = verdict.split(": ")
    for (const [one, other] of [
      ["n1", "n3"],
      ["n3", "n1"],
      ["n3", "n2"],
    ] as const) {
      const [log, its] = one === "n1" ? [mine, theirs] : [theirs, mine]
      judges("Log Matching", momentOf(`${other} 9 log ${its}`, `${one} 9 log ${log}`, ""), how, what)
    }
  }),
)

/** Rows of the form: a history | a server | what changes in the history, or `same` if the same object must be returned. */
export const historyRows = checksOf(
  reader(([before = "", after = "", changed = ""]) => {
    if (before === "nothing yet") same(project.emptyHistory, emptyHistory, "`emptyHistory`")
    const [history, node] = [historyOf(before), nodeOf(after)]
    const got = project.remember(history, node)
    const scenario = `${show(history)}\nthen ${formatNode(node)}, lastApplied ${node.lastApplied}\nthe history afterwards`
    if (changed === "same") {
      const other = show(got) === show(history) ? "a copy of it" : show(got)
      return holds(got === history, scenario, "the history object that was passed in", other)
    }
    const expected = { ...history, ...historyPart(changed) }
    same([got, Object.keys(got.leaders)], [expected, Object.keys(expected.leaders)], scenario)
  }),
)

/** Checks a property's verdict: `broken`, `holds`, `names n1 7` (a sentence with these words), `happens` or `does not`. */
export function judges(property: string, moment: Moment, how: string, what: string): void {
  const [verb = "", ...words] = how.split(" ")
  const scenario = `${what}\n${formatMoment(moment)}\n"${property}"`
  if (verb === "happens" || verb === "does")
    return same(sometimes(property).happens(moment), verb === "happens", scenario)
  const answer = says(property, moment)
  const isRight =
    verb === "holds" ? answer === null : words.every((word) => isIn(word, answer ?? "")) && answer !== null
  holds(
    isRight,
    scenario,
    verb === "names" ? `a sentence that mentions ${words.join(", ")}` : verb,
    answer ?? "null: it holds",
  )
}

export function momentOf(nodes: string, after: string, history: string): Moment {
  const named = nodes === "" ? [] : nodes.split(", ").map((each) => nodeOf(each))
  const all = servers(3).map((id) => named.find((node) => node.id === id) ?? server(id))
  return becoming(all, nodeOf(after, all), historyOf(history))
}

function nodeOf(text: string, before: readonly RaftNode[] = []): RaftNode {
  const [, id = "", role, term, rest = ""] =
    /^(n\d)(?: (follower|candidate|leader))?(?: (\d+))?(.*)$/.exec(text) ?? unreadable(text, "a server")
  const fields = rest.split(/ (?=log|commitIndex|lastApplied)/).slice(1)
  const given: Partial<RaftNode> = Object.assign({ ...(term && { currentTerm: natural(term) }) }, ...fields.map(partOf))
  const old = before.find((node) => node.id === id)
  if (role === undefined && old) return { ...old, ...given }
  const { currentTerm = 0, log = logOf([]), commitIndex = 0, lastApplied = 0 } = old ?? {}
  const make = role === "leader" ? leader : role === "candidate" ? candidate : server
  return make(id, { currentTerm, log, commitIndex, lastApplied, ...given })
}

function partOf(text: string): Partial<RaftNode> {
  const [name = "", ...values] = text.split(" ")
  return name === "log" ? { log: logOf(values) } : fieldOf([name, values])
}

function logOf(words: readonly string[]): Log {
  const terms = words.filter((word) => /^\d/.test(word))
  const numbers = terms.map((word) => natural(word.replace("'", "")))
  const base = /^\((.+)\)$/.exec(words[0] ?? "")?.[1] ?? "0/0"
  const log = words.includes("spelled") ? spelled(...numbers) : compacted(...positionOf(base), ...numbers)
  const changed = terms.reduce((all, word, i) => (word.endsWith("'") ? otherCommand(all, i) : all), log)
  return words.includes("reread") ? reread(changed) : changed
}

function historyOf(text: string): History {
  return { ...emptyHistory, ...(text !== "" && text !== "nothing yet" && historyPart(text)) }
}

/** Parses history fields, such as `led 7=n1, committed 1/1 2/7, applied 1 2`. */
function historyPart(text: string): Partial<History> {
  return Object.assign(
    {},
    ...phrasesOf(text).map(
      ([name, values]) => historyFields[name]?.(values) ?? unreadable(name, Object.keys(historyFields).join(", ")),
    ),
  )
}

const historyFields: Readonly<Record<string, (values: readonly string[]) => Partial<History>>> = {
  led: (values) => ({ leaders: Object.fromEntries(values.map((value) => value.split("="))) }),
  committed: (values) => {
    const pairs = values.map(positionOf)
    const terms = pairs.map(([term]) => term)
    return { committed: entries(1, terms).map((entry, i) => ({ ...entry, by: pairs[i]?.[1] ?? 0 })) }
  },
  applied: (values) => ({ applied: entries(1, values.map(natural)) }),
  spelled: (values) => {
    const { entries } = spelled(...values.map(natural))
    return { committed: entries.map((entry) => ({ ...entry, by: 2 })), applied: entries }
  },
}
