import type { Effect, Index, Term } from "../../projects/03-planning/contract.ts"
import type { Answer, Served, Service, StateMachine, Waiting } from "../../projects/06-consensus/contract.ts"

/** Step 5, rule 12. */
export function startService<M, R, P>(machine: StateMachine<M, R>): Service<M, P> {
  return { machine: machine.initial, waiting: [] }
}

/** Steps 5 and 6, rules 12 to 17. */
export function serve<M, R, P>(
  machine: StateMachine<M, R>,
  service: Service<M, P>,
  effects: readonly Effect[],
  proposal?: P,
): Served<M, P, R> {
  let current = service.machine
  let waiting = [...service.waiting]
  const answers: Answer<P, R>[] = []

  for (const effect of effects) {
    if (effect.type === "accepted") {
      const { index, term } = effect
      waiting.push({ index, term, proposal: required(proposal, effect) })
    } else if (effect.type === "refused") {
      answers.push({ type: "refused", proposal: required(proposal, effect), leader: effect.leader })
    } else if (effect.type === "apply") {
      const { index, entry } = effect
      const applied = waiting.filter((each) => isApplied(each, index, entry.term))
      const overwritten = waiting.filter((each) => isOverwritten(each, index, entry.term))
      waiting = waiting.filter((each) => !applied.includes(each) && !overwritten.includes(each))

      if (entry.command !== null) {
        const { state, result } = machine.apply(current, entry.command)
        current = state
        for (const { proposal } of applied) answers.push({ type: "applied", proposal, result })
      }

      // Answers are in index order. These come last, because none of them has a lower index than the applied entry.
      overwritten.sort((a, b) => a.index - b.index)
      for (const { proposal } of overwritten) answers.push({ type: "overwritten", proposal })
    }
  }

  return { service: { machine: current, waiting }, answers }
}

/** Is the entry that was applied, with this index and term, the proposal's own? */
function isApplied<P>(waiting: Waiting<P>, index: Index, term: Term): boolean {
  return waiting.index === index && waiting.term === term
}

/**
 * Step 6, rule 17.
 * Does the entry that was applied, with this index and term, prove that the proposal's entry is lost for good?
 */
function isOverwritten<P>(waiting: Waiting<P>, index: Index, term: Term): boolean {
  if (waiting.index === index) return waiting.term !== term

  // Terms in a log never decrease, so no entry from an older term can follow the applied one.
  return waiting.index > index && waiting.term < term
}

/** Step 5, rule 16. */
function required<P>(proposal: P | undefined, effect: Effect): P {
  if (proposal !== undefined) return proposal
  throw new Error(`proposal is missing: the effects contain "${effect.type}", which needs one`)
}
