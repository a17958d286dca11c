// Project 6's `serve`: each client gets its answer, regardless of which commands are pending and which entries are
// applied.

import assert from "node:assert/strict"
import type { Json } from "../../../../projects/03-planning/contract.ts"
import type { Answer, Service, StateMachine, Waiting } from "../../../../projects/06-consensus/contract.ts"
import type { Test } from "../../../../projects/08-testing/contract.ts"
import { forAll } from "./for-all.ts"
import { entriesOf, termLists } from "./log.ts"

/** Records every command. Each result is the number of commands so far. */
const machine: StateMachine<readonly Json[], number> = {
  initial: [],
  apply: (state, command) => ({ state: [...state, command], result: state.length + 1 }),
}

/**
 * The values that identify the clients for entries 1 to 3. Any value is allowed, and values are compared by identity.
 */
const clients = [0, "", Symbol("a connection")] as const
type Client = (typeof clients)[number]

const serving: Test = {
  name: "a client gets one answer, as soon as its command's outcome is known",
  run: ({ consensus }) => {
    const cases = termLists(3).flatMap((proposed) => termLists(3).map((applied) => ({ proposed, applied })))
    forAll(cases, ({ proposed, applied }) => {
      const entries = entriesOf(applied)
      let service: Service<readonly Json[], Client> = consensus.startService(machine)
      let waiting: readonly Waiting<Client>[] = []

      // First the leader accepts the proposals.
      for (const [i, proposal] of clients.slice(0, proposed.length).entries()) {
        const index = i + 1
        const term = proposed[i] ?? 0
        if (entries[i]?.term === term && entries[i].command === null) continue // no client proposed that entry

        const served = consensus.serve(machine, service, [{ type: "accepted", index, term }], proposal)
        assert.deepEqual(served.answers, [])
        service = served.service
        waiting = [...waiting, { index, term, proposal }]
      }

      // Then entries are applied, which may or may not be those proposals.
      let commands: readonly Json[] = []
      for (const [i, entry] of entries.entries()) {
        const at = i + 1
        const served = consensus.serve(machine, service, [{ type: "apply", index: at, entry }])
        service = served.service
        if (entry.command !== null) commands = [...commands, entry.command]
        assert.deepEqual(service.machine, commands)

        // Terms in a log never decrease, so an entry from a later term also overwrites any subsequent entry from an
        // earlier term.
        const isDecided = ({ index, term }: Waiting<Client>) => index === at || (index > at && term < entry.term)
        const answers = waiting.filter(isDecided).map(({ index, term, proposal }): Answer<Client, number> => {
          const isOwn = index === at && term === entry.term
          return isOwn ? { type: "applied", proposal, result: commands.length } : { type: "overwritten", proposal }
        })
        assert.deepEqual(inOrder(served.answers), answers)

        waiting = waiting.filter((each) => !isDecided(each))
        assert.deepEqual(inOrder(service.waiting), waiting)
      }
    })
  },
}

function inOrder<T extends { readonly proposal: Client }>(list: readonly T[]): readonly T[] {
  return list.toSorted((a, b) => clients.indexOf(a.proposal) - clients.indexOf(b.proposal))
}

const refusing: Test = {
  name: "a refused command is answered immediately, and other clients keep waiting",
  run: ({ consensus }) => {
    const service: Service<readonly Json[], Client> = { machine: [], waiting: [{ index: 1, term: 1, proposal: 0 }] }
    const refused = { type: "refused", leader: "n2" } as const
    const served = consensus.serve(machine, service, [refused], "")
    assert.deepEqual(served, { service, answers: [{ ...refused, proposal: "" }] })

    for (const effect of [refused, { type: "accepted", index: 2, term: 1 } as const]) {
      assert.throws(() => consensus.serve(machine, service, [effect]), /proposal/)
    }
  },
}

export const serviceTests: readonly Test[] = [serving, refusing]
