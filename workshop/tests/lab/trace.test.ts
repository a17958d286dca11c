/** Tests the lab's words for a run, and the layout of its timeline. */
import { expect, test } from "vitest"
import { layOutTimeline } from "../../lab/timeline-layout.ts"
import { explainStep } from "../../lab/trace/explanation.ts"
import { findingsIn } from "../../lab/verdict/findings.ts"
import { loadRaft } from "../../raft/loader/loader.ts"
import { loadLabRaft } from "../../raft/scenes/load-raft.ts"
import { statesFromRecords, type ClusterState } from "../../raft/scenes/replay.ts"
import { courseScenes } from "../../raft/scenes/saved-scenes.ts"
import { readRuleBook } from "../../lab/rule-book.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { Run } from "./runs.ts"

const reference = await loadRaft(referenceSource)
const failover = new Run(reference, 3).play().act("x1").play().act("p2 i2").play().act("u1 j2").play().states

const runs = new Map<string, readonly ClusterState[]>([["failover", failover]])
for (const [name, { raft, servers, actions }] of Object.entries(courseScenes())) {
  const { initial, stepRecords } = (await loadLabRaft(raft)).replay({ servers, actions })
  runs.set(name, statesFromRecords(initial, stepRecords, actions))
}

test("every step of every scene says what has happened and why, and cites rules that exist", () => {
  const ruleBook = readRuleBook()

  for (const [name, states] of runs) {
    for (let at = 1; at < states.length; at++) {
      const { headline, reasons, remarks } = explainStep(states, at)
      const why = [...reasons.map(({ text }) => text), ...remarks].join(" ")
      const where = `${name}, step ${at}: ${headline} ${why}`

      expect(why, where).toMatch(/\.$/)
      expect(`${headline} ${why}`, where).not.toMatch(/undefined|NaN|Nothing happens| \./)
      for (const { project, rules } of reasons) {
        for (const rule of rules) expect(ruleBook, where).toHaveProperty([`${project}.${rule}`])
      }
    }
  }
})

const shownBeforeProject6 = [
  "replicated-log",
  "conflict",
  "figure-7",
  "guess-and-fact",
  "lost-entry",
  "late-refusal",
  "late-answer",
]

test.for(shownBeforeProject6)("the scene %s does not give away the rule that prevents Figure 8", (name) => {
  const states = runs.get(name) ?? expect.fail("no such scene")
  const reasons = states.slice(1).flatMap((_, i) => explainStep(states, i + 1).reasons)

  expect(reasons.filter(({ project, text }) => project === 6 && text.includes("own term"))).toEqual([])
})

test("a server that has to refuse is given the reason that decides", () => {
  const reasonAtEnd = (actions: string) => {
    const { states } = new Run(reference, 3).act(actions)
    return explainStep(states, states.length - 1).reasons.at(-1)
  }

  expect(reasonAtEnd("t1 t2 V13 V23")).toMatchObject({ project: 7, rules: [14] })
  expect(reasonAtEnd("t1 V12 v21 t2 A12")).toMatchObject({ project: 7, rules: [3] })

  // n1's log is longer, but n2's ends in a later term.
  const longerButOlder = "t1 V13 v31 p1 p1 t2 t2 V23 v32 p2 c1 t1 t1 V12"
  expect(reasonAtEnd(longerButOlder)).toMatchObject({ project: 7, rules: [16] })
})

test.each([366, 990])(
  "on a timeline of %i pixels, no labels overlap, and the mistake and the violation have pins",
  (width) => {
    const expectApart = (labels: readonly { x: number; width: number }[], where: string) => {
      const sorted = labels.toSorted((a, b) => a.x - b.x)
      let edge = -1
      for (const label of sorted) {
        expect(label.x - label.width / 2, where).toBeGreaterThanOrEqual(edge)
        edge = label.x + label.width / 2
      }
      expect(edge, where).toBeLessThanOrEqual(width + 1)
    }

    for (const [name, states] of runs) {
      const length = states.length - 1
      const { violation } = findingsIn(states)
      const wrong = violation ? { mistake: violation.at - 1, violation: violation.at } : {}

      for (const at of [0, Math.floor(length / 2), length]) {
        const { pins, lanes, stepAt } = layOutTimeline({ states, length, at, ...wrong, width, height: 112 })
        for (const labels of [pins, ...lanes.map((lane) => lane.labels)]) expectApart(labels, `${name}, step ${at}`)

        expect(pins.filter(({ kind }) => kind === "wrong")).toHaveLength(violation ? 2 : 0)
        expect(stepAt(width - 22)).toBe(length)
      }
    }
  },
)
