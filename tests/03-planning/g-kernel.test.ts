/** Tests of the kernel, `compose`, which combines features (guards, handlers and triggers) into one `step` function. */
import { test, group, assertTrue, assertMatches, assertEqual, show, assertThrows } from "#suite"
import type { Feature, RaftNode } from "../../projects/03-planning/contract.ts"
import { newNode, project } from "./support/project.ts"

// The kernel is provided, and later projects rely on its behaviour. The features here operate on a node from the
// project under test and handle two events: `go` and `stay`.

type Go = { readonly type: "go"; readonly by: number } | { readonly type: "stay" }
type TestFeature = Feature<RaftNode, Go, string>

const go = { type: "go", by: 1 } as const
const stay = { type: "stay" } as const
/** Handlers that do nothing. */
const idle = { go: () => undefined, stay: () => undefined }
const atTerm = (where: string, { currentTerm }: RaftNode): string => `${where} in term ${currentTerm}`

/** A feature whose parts each report the term they saw and increment it. */
function reporting(name: string): TestFeature {
  const report = (where: string) => (state: RaftNode) => ({
    set: { currentTerm: state.currentTerm + 1 },
    effects: [atTerm(`${name} ${where}`, state)],
  })

  return {
    name,
    guards: { first: report("guard 1"), second: report("guard 2") },
    handlers: { go: report("handler"), stay: () => undefined },
  }
}

/** A feature with one trigger, which increments `commitIndex` until it reaches `target`. */
const climb = (name: string, target: number): TestFeature => ({
  name,
  handlers: idle,
  triggers: {
    climb: (state) => {
      if (state.commitIndex >= target) return undefined

      const commitIndex = state.commitIndex + 1
      return { set: { commitIndex }, effects: [`${name} ${commitIndex}`] }
    },
  },
})

/** A feature with one trigger, which applies committed entries one at a time. So it fires after `climb` has fired. */
const apply: TestFeature = {
  name: "apply",
  handlers: idle,
  triggers: {
    next: ({ commitIndex, lastApplied }) =>
      lastApplied < commitIndex
        ? { set: { lastApplied: lastApplied + 1 }, effects: [`apply ${lastApplied + 1}`] }
        : undefined,
  },
}

// Provided code earns no points.
group("3g", "Composing features (given)", { points: 0 }, () => {
  test(
    "3g.1",
    "all guards run before any handler, and each part sees what earlier parts changed",
    { rules: [47, 49] },
    () => {
      const node = newNode()
      const step = project.compose<RaftNode, string, [Go, Go]>(reporting("a"), reporting("b"))
      const order = ["a guard 1", "a guard 2", "b guard 1", "b guard 2", "a handler", "b handler"]
      const expected = order.map((where, i) => `${where} in term ${i}`)
      assertEqual(step(node, go).effects, expected, "two features with two guards and a handler each")
    },
  )

  test("3g.2", "guards see every event, even one that their feature does not handle", { rules: [47] }, () => {
    const node = newNode()
    const watcher: TestFeature = {
      name: "watchman",
      guards: { watch: (_, event) => ({ effects: [`saw ${event.type}`] }) },
      handlers: idle,
    }
    const other: Feature<RaftNode, { readonly type: "elsewhere" }, string> = {
      name: "other",
      handlers: { elsewhere: () => ({ effects: ["handled"] }) },
    }

    const step = project.compose<RaftNode, string, [{ readonly type: "elsewhere" }, Go]>(other, watcher)
    assertEqual(step(node, { type: "elsewhere" }).effects, ["saw elsewhere", "handled"], "another feature's event")
  })

  test(
    "3g.3",
    "when a guard stops an event, no later guard or handler sees it; the triggers still run",
    { rules: [48] },
    () => {
      const node = newNode()
      const strict: TestFeature = {
        name: "strict",
        guards: {
          stop: (_, event) =>
            event.type === "go" ? { stop: true, set: { currentTerm: 9 }, effects: ["refused"] } : undefined,
        },
        handlers: idle,
      }

      const step = project.compose<RaftNode, string, [Go, Go, Go]>(strict, reporting("a"), climb("climb", 1))
      const reported = { effects: ["refused", "climb 1"], because: ["strict.stop", "climb.climb"] }
      const stopped = { state: { commitIndex: 1, lastApplied: 0, currentTerm: 9 }, ...reported }
      assertMatches(step(node, go), stopped, "the first feature's guard stops the event")

      const late = project.compose<RaftNode, string, [Go, Go]>(reporting("a"), strict)
      const seen = ["a guard 1 in term 0", "a guard 2 in term 1", "refused"]
      assertEqual(late(node, go).effects, seen, "the second feature's guard stops the event: no handler sees it")

      const passed = late(node, stay).because.includes("a.first")
      assertTrue(passed, {
        scenario: "another event, which the guard lets through",
        expected: "the other parts to act",
        got: "they do not",
      })
    },
  )

  test("3g.4", "each handler sees only its own event type, and handlers run in feature order", { rules: [49] }, () => {
    const node = newNode()
    const adder = (name: string): TestFeature => ({
      name,
      handlers: {
        go: (state, { by }) => ({
          set: { currentTerm: state.currentTerm * 10 + by },
          effects: [`${name} goes`],
        }),
        stay: () => ({ effects: [`${name} stays`] }),
      },
    })

    const step = project.compose<RaftNode, string, [Go, Go]>(adder("b"), adder("a"))
    assertEqual(step(node, stay).effects, ["b stays", "a stays"], "a `stay` event")

    const went = step(node, { type: "go", by: 3 })
    assertEqual(went.effects, ["b goes", "a goes"], "a `go` event")
    assertEqual(went.state.currentTerm, 33, "the term after two handlers have each appended a digit to it")
  })

  test("3g.5", "triggers run in rounds until none of them fires", { rules: [50] }, () => {
    const node = newNode()
    // `apply` comes first in each round, so it does not fire until the round after `climb` has fired.
    const step = project.compose<RaftNode, string, [Go, Go]>(apply, climb("climb", 2))
    const expected = {
      state: { commitIndex: 2, lastApplied: 2, currentTerm: 0 },
      effects: ["climb 1", "apply 1", "climb 2", "apply 2"],
      because: ["climb.climb", "apply.next", "climb.climb", "apply.next"],
    }
    assertMatches(step(node, stay), expected, "a trigger that makes another trigger fire twice")
  })

  test("3g.6", "after a step, the triggers have settled, so an ignored event changes nothing", { rules: [50] }, () => {
    const node = newNode()
    const step = project.compose<RaftNode, string, [Go, Go]>(climb("climb", 3), apply)
    const { state } = step(node, stay)
    const again = step(state, stay)
    assertTrue(again.state === state, {
      scenario: "the same step again",
      expected: "the same state object",
      got: show(again.state),
    })
    assertMatches(again, { effects: [], because: [] }, "the same step again")
  })

  test("3g.7", "triggers that never stop firing cause an error that lists them", { rules: [51] }, () => {
    const node = newNode()
    const flip: TestFeature = {
      name: "flip",
      handlers: idle,
      triggers: { flop: ({ currentTerm }) => ({ set: { currentTerm: 1 - currentTerm } }) },
    }

    const step = project.compose<RaftNode, string, [Go, Go]>(climb("climb", 1), flip)
    assertThrows(() => step(node, stay), { mentions: ["flip.flop"] }, "a trigger that always fires")
  })

  test("3g.8", "`because` lists the parts that acted, and no others", { rules: [52] }, () => {
    const node = newNode()
    const half: TestFeature = {
      name: "half",
      guards: { never: () => undefined, always: () => ({}) },
      handlers: { go: () => ({ effects: ["x"] }), stay: () => undefined },
      triggers: { rest: () => undefined },
    }

    const step = project.compose<RaftNode, string, [Go, Go, Go]>(half, climb("climb", 1), apply)
    const { state, because } = step(node, go)
    const acted = ["half.always", "half.go", "climb.climb", "apply.next"]
    assertEqual(because, acted, "a guard that does nothing, one that acts, a handler, and triggers")
    assertEqual(
      step(state, stay).because,
      ["half.always"],
      "an event whose handler does nothing, when no trigger fires",
    )
  })

  test("3g.9", "a step does not modify its arguments; the same input gives the same result", { rules: [53] }, () => {
    const node = newNode()
    const before = show(node)
    const step = project.compose<RaftNode, string, [Go, Go, Go]>(reporting("a"), climb("climb", 2), apply)
    const first = step(node, go)
    assertEqual(show(node), before, "the original state, after the step")
    assertEqual(show(step(node, go)), show(first), "the same step again")

    const other = project.compose<RaftNode, string, [Go, Go, Go]>(reporting("a"), climb("climb", 2), apply)
    assertEqual(show(other(node, go)), show(first), "the same features, composed again")
  })

  test("3g.10", "a field that no part sets still refers to the same object", { rules: [53] }, () => {
    const node = newNode()
    const step = project.compose<RaftNode, string, [Go]>(reporting("a"))
    const { state } = step(node, go)
    const isKept = state.log === node.log && state.voters === node.voters
    assertTrue(isKept, {
      scenario: "a step that sets the term",
      expected: "the same objects for log and voters",
      got: "different objects",
    })
  })

  test("3g.11", "isMessage distinguishes messages from other events", { rules: [47] }, () => {
    const { id } = newNode()
    const message = { type: "RequestVote", from: "n2", to: id, term: 1, lastLogIndex: 0, lastLogTerm: 0 }
    assertEqual(project.isMessage(message), true, "isMessage with a RequestVote message")
    assertEqual(project.isMessage({ type: "electionTimeout" }), false, "isMessage with an electionTimeout event")
    const propose: { type: string; command: object } = { type: "propose", command: { term: 1 } }
    assertEqual(project.isMessage(propose), false, "isMessage with a propose event")
  })
})
