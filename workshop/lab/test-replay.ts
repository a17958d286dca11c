/** Turns the recorded run of a test into the states of a replay, so that the lab shows both in the same way. */
import type { RaftEvent } from "../../projects/03-planning/contract.ts"
import type { Action } from "../../projects/08-testing/contract.ts"
import type { BrokenRule, RuleChecker } from "../raft/invariants/rule-checker.ts"
import { checkStep } from "../raft/scenes/check-step.ts"
import { noOutages } from "../raft/scenes/outages.ts"
import { emptyStepRecord, withNode, type ClusterState } from "../raft/scenes/replay.ts"
import type { StepOfCode, StepOfTest, TestRun } from "./test-run.ts"

/** Returns for each step the rule that it breaks. */
export function checkTestRun(run: TestRun, checker: RuleChecker | undefined): readonly (BrokenRule | null)[] {
  const states = statesOfTest(run, [])

  return run.steps.map((step, at) => {
    if (!checker || !run.failure || step.kind !== "code") return null

    const { event, after, effects } = step
    const before = states[at]?.nodes.find(({ id }) => id === step.server)
    if (!before || !after || typeof event === "string") return null
    return checkStep(checker, { before, event, after, effects }, run.project)
  })
}

export function statesOfTest(run: TestRun, brokenRules: readonly (BrokenRule | null)[]): readonly ClusterState[] {
  let state: ClusterState = { nodes: run.initial, inFlight: [], outages: noOutages, action: null, stepRecord: null }
  const states = [state]

  for (const [at, step] of run.steps.entries()) {
    state = step.kind === "code" ? afterCode(state, step, brokenRules[at] ?? null) : afterTest(state, step)
    states.push(state)
  }
  return states
}

function afterCode({ nodes, outages }: ClusterState, step: StepOfCode, brokenRule: BrokenRule | null): ClusterState {
  const { server, event, after, effects, because } = step
  const sent = effects.filter((effect) => effect.type === "send").map(({ message }) => message)
  const stepRecord = { ...emptyStepRecord, after, sent, because, brokenRule }
  const state = { nodes: withNode(nodes, after), inFlight: [], outages, stepRecord }

  if (typeof event === "string") return { ...state, action: null, testAction: `The test calls ${event} on ${server}` }
  return { ...state, action: actionFor(event, server) }
}

function afterTest({ nodes, outages }: ClusterState, { text, after, cutOff }: StepOfTest): ClusterState {
  return {
    nodes: withNode(nodes, after ?? null),
    inFlight: [],
    outages: cutOff ? { ...outages, partitioned: cutOff } : outages,
    action: null,
    stepRecord: { ...emptyStepRecord, after: after ?? null },
    testAction: text.replace(/^(?!n\d)\w/, (letter) => letter.toUpperCase()),
  }
}

function actionFor(event: RaftEvent, server: string): Action {
  switch (event.type) {
    case "electionTimeout":
      return { type: "timeout", server }
    case "heartbeatTimeout":
      return { type: "heartbeat", server }
    case "propose":
      return { type: "propose", server, command: event.command }
    default:
      return { type: "deliver", message: { ...event, to: server } }
  }
}

/** The ids of all servers of a run, in order. A test may send messages from servers that it does not simulate. */
export function serversIn(states: readonly ClusterState[]): readonly string[] {
  const ids = new Set(states[0]?.nodes.map(({ id }) => id))
  for (const { action, stepRecord } of states) {
    if (action && "message" in action) ids.add(action.message.from)
    for (const { to } of stepRecord?.sent ?? []) ids.add(to)
  }
  return [...ids].toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }))
}
