import { same } from "#suite"
import type { Effect, Json } from "../../projects/03-planning/contract.ts"
import type { Service, StateMachine } from "../../projects/06-consensus/contract.ts"
import { orNull, phrasesOf, positionOf, unreadable } from "../raft/notation.ts"
import { checksOf, reader } from "../raft/rows.ts"
import { project } from "./project.ts"

/** A state machine that stores every command. Its result is the number of commands so far. */
export const machine: StateMachine<readonly Json[], number> = {
  initial: [],
  apply: (state, command) => ({ state: [...state, command], result: state.length + 1 }),
}

export const accept = (index: number, term = 1): Effect => ({ type: "accepted", index, term })
export const apply = (index: number, command: Json, term = 1): Effect => ({
  type: "apply",
  index,
  entry: { term, command },
})

/**
 * A service in which the given proposals are waiting. In `a 1/1, b 2/1`, `a` waits for the entry with index 1 and term
 * 1.
 */
export function waitingFor(text: string): Service<readonly Json[], string> {
  let service = project.startService<readonly Json[], number, string>(machine)
  for (const [proposal, [entry]] of phrasesOf(text)) {
    if (entry !== undefined) ({ service } = project.serve(machine, service, [accept(...positionOf(entry))], proposal))
  }
  return service
}

/**
 * Rows that check `serve`: waiting proposals | the effects, optionally after a proposal | all answers, and what is
 * still waiting.
 *
 *     a 1/1, b 2/1 | apply 1/1     | applied a 1, waiting b
 *     a 1/1        | p: refused n2 | refused p n2, waiting a
 */
export const serveRow = reader(([before = "", now = "", then = ""]) => {
  const [effects = "", ...proposal] = now.split(": ").toReversed()
  const { service, answers } = project.serve(machine, waitingFor(before), effectsOf(effects), ...proposal)
  const formatted = answers.map((answer) => {
    const more = answer.type === "applied" ? [answer.result] : answer.type === "refused" ? [answer.leader] : []
    return [answer.type, answer.proposal, ...more.map(String)].join(" ")
  })
  const waiting = service.waiting.map(({ proposal }) => proposal).toSorted()
  const got = [...formatted, ...(waiting.length > 0 ? [`waiting ${waiting.join(" ")}`] : [])]
  const scenario = `an entry is written as index/term\nwaiting proposals: ${before}\nserve receives ${now}\nthe answers, and what is still waiting`
  same(got, then === "none" ? [] : then.split(", "), scenario)
})

export const serving = checksOf(serveRow)

function effectsOf(text: string): readonly Effect[] {
  return phrasesOf(text).flatMap(([type, values]) =>
    values.map((value): Effect => {
      if (type === "refused") return { type, leader: orNull(value) }
      const [index, term] = positionOf(value)
      if (type === "accepted") return { type, index, term }
      return type === "apply"
        ? apply(index, `x=${index}.${term}`, term)
        : unreadable(type, "accepted, refused or apply")
    }),
  )
}
