import type { Effect } from "../../projects/03-planning/contract.ts"
import type { Answer, Served, Service, StateMachine } from "../../projects/06-consensus/contract.ts"

/** An answer, with the index of its proposal's entry. Answers are given in the order of these indexes. */
interface DueAnswer<P, R> {
  readonly index: number
  readonly answer: Answer<P, R>
}

export function startService<M, R, P>(machine: StateMachine<M, R>): Service<M, P> {
  return { machine: machine.initial, waiting: [] }
}

export function serve<M, R, P>(
  machine: StateMachine<M, R>,
  service: Service<M, P>,
  effects: readonly Effect[],
  proposal?: P,
): Served<M, P, R> {
  let current = service.machine
  const waiting = [...service.waiting]
  const answers: Answer<P, R>[] = []

  for (const effect of effects) {
    if (effect.type === "accepted") {
      const { index, term } = effect
      waiting.push({ index, term, proposal: required(proposal, effect) })
    } else if (effect.type === "refused") {
      answers.push({ type: "refused", proposal: required(proposal, effect), leader: effect.leader })
    } else if (effect.type === "apply") {
      const { index, entry } = effect

      // The applied entry decides a proposal's outcome if it has the same index, or if it has a lower index and a newer
      // term (terms in a log never decrease).
      const concerned = waiting.filter((each) => each.index === index || (each.index > index && each.term < entry.term))
      const overwritten = concerned.filter((each) => each.term !== entry.term)
      const answered = concerned.filter((each) => each.term === entry.term)

      const due: DueAnswer<P, R>[] = []
      for (const { index, proposal } of overwritten) due.push({ index, answer: { type: "overwritten", proposal } })

      if (entry.command !== null) {
        const { state, result } = machine.apply(current, entry.command)
        current = state
        for (const { proposal } of answered) due.push({ index, answer: { type: "applied", proposal, result } })
      }

      for (const { answer } of due.toSorted((a, b) => a.index - b.index)) answers.push(answer)
      for (const each of concerned) waiting.splice(waiting.indexOf(each), 1)
    }
  }

  return { service: { machine: current, waiting }, answers }
}

function required<P>(proposal: P | undefined, effect: Effect): P {
  if (proposal !== undefined) return proposal
  throw new Error(`proposal is missing: the effects contain "${effect.type}", which needs one`)
}
