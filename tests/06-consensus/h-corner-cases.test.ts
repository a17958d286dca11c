// Tests of commitment in unusual states, and in random ones.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { test, citing, group, assertMatches, assertEqual, show } from "#suite"
import { tryAnyStep } from "../support/raft/any-step.ts"
import type { Stepper } from "../support/simulated-cluster/stepped-cluster.ts"
import { emptyJsonValues, logOf, server, withCommand } from "../support/raft/build.ts"
import { eventOf, serverOf } from "../support/tables/notation.ts"
import { formatStep } from "../support/raft/format.ts"
import { project, sampledProject, rows } from "./support/project.ts"

/** The project, typed so that its `step` takes any event that `eventOf` returns. */
const stepper: Stepper = project

/** A cluster in the middle of a membership change (joint consensus), in which n4 and n5 replace n2 and n3. */
const joint = "voters n1 n4 n5, oldVoters n1 n2 n3"

group("6h", "Corner cases", () => {
  rows(`
    6h.1 [rule 2] during a membership change, a majority of only one voter list is not enough
      leader, ${joint}, log 5, matchIndex n3=1              | success 1          | commitIndex 0
      leader, ${joint}, log 5, matchIndex n2=1 n3=1         | success 1, from n5 | commitIndex 1
      leader, ${joint}, log 2, matchIndex n2=1 n3=1 n4=1    | success 1, from n5 | commitIndex 0
      leader, log (4/1) 2 2, commitIndex 4, matchIndex n2=6 | success 6, from n3 | commitIndex 4
  `)

  test("6h.2", "350 entries are committed and applied in one step", { rules: [3, 6] }, () => {
    assertAppliedInOneStep({ entries: 350 })
  })

  // Project 4 lets `entriesFrom` copy the log, and a student may call it for each entry. That takes about a second.
  test("6h.3", "20000 entries are committed and applied in one step", { rules: [3, 6], timeFactor: 4 }, () => {
    assertAppliedInOneStep({ entries: 20_000 })
  })

  test("6h.4", "every command is applied unchanged, even null, 0 or false", { rules: [6, 7] }, () => {
    const entries = [null, 0, "", false, { set: ["x", 1] }].map((command) => ({ term: 5, command }))
    const node = { ...serverOf("follower"), log: { base: { index: 0, term: 0 }, entries } }
    const message = eventOf("AppendEntries, prevLog 5/5, leaderCommit 5", node)

    assertMatches(
      stepper.step(node, message).effects.filter(({ type }) => type === "apply"),
      entries.map((entry, i) => ({ type: "apply", index: i + 1, entry })),
      `${formatStep(node, message)}\nthe apply effects`,
    )
  })

  test(
    "6h.5",
    "entries are committed and applied even if their commands are null, empty or equal",
    { rules: [1, 3, 6, 7] },
    () => {
      const situations = [
        { server: "leader, log 5 5", event: "success 2", rules: [1, 6] },
        { server: "log 5 5", event: "AppendEntries, prevLog 2/5, leaderCommit 2", rules: [3, 6] },
      ]

      for (const command of emptyJsonValues) {
        for (const situation of situations) {
          const usual = serverOf(situation.server)
          const node = { ...usual, log: withCommand(usual.log, command) }
          const event = eventOf(situation.event, node)

          citing(situation.rules, () => {
            assertMatches(
              stepper.step(node, event).effects.filter(({ type }) => type === "apply"),
              node.log.entries.map((entry, i) => ({ type: "apply", index: i + 1, entry })),
              `both entries have the command ${show(command)}\n${formatStep(node, event)}\nthe apply effects`,
            )
          })
        }
      }
    },
  )

  test(
    "6h.6",
    "in any state, a server commits and applies as the rules say",
    { rules: [1, 2, 3, 4, 5, 6, 7, 9, 10] },
    () => {
      tryAnyStep(sampledProject, { firstSeed: 6800, seedCount: 300 })
    },
  )

  rows(`
    6h.7 [rules 5, 6] committing and applying entries changes no other fields
      log 1 5, votedFor n3, leader n2 | AppendEntries, prevLog 2/5, leaderCommit 2 | unchanged but commitIndex lastApplied
      leader, log 1 5, nextIndex n3=2 | success 2 | unchanged but nextIndex matchIndex commitIndex lastApplied
  `)
})

/** Sends a follower a heartbeat that commits its whole log. */
function assertAppliedInOneStep({ entries: count }: { readonly entries: number }): void {
  const node = server("n1", { currentTerm: 5, log: logOf(...Array<number>(count).fill(5)) })
  const message = `AppendEntries, prevLog ${count}/5, leaderCommit ${count}`

  const sampled: Stepper = sampledProject
  // `sampledProject` always checks the type of its first result, which is slow for a long log. So make the first
  // call with an empty log.
  sampled.step(server("n1"), { type: "heartbeatTimeout" })
  const { state, effects } = sampled.step(node, eventOf(message, node))

  const applied = effects.filter((effect) => effect.type === "apply").map(({ index }) => index)
  const isInOrder = applied.every((index, i) => index === i + 1)
  assertEqual(
    [state.commitIndex, state.lastApplied, applied.length, isInOrder],
    [count, count, count, true],
    `a heartbeat that commits ${count} entries: commitIndex, lastApplied, how many are applied, and whether they are in order`,
  )
}
