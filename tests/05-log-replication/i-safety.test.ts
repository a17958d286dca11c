// Each safety test looks for one kind of safety violation in every step of randomly generated runs.
// `tests/raft/safety/safety-test.ts` explains how.
import { group } from "#suite"
import { sentOf } from "../raft/build.ts"
import { lastIndex } from "../raft/reference.ts"
import { changedInPlace } from "../raft/safety/mutated-arguments.ts"
import { anyOf, defineSafetyTests, type ViolationFinder, type MinimumProgress } from "../raft/safety/safety-test.ts"
import {
  anyStep,
  forgottenTermOrVote,
  wrongAppend,
  wrongApply,
  wrongCommit,
  wrongConfirmation,
  wrongLog,
  wrongMatch,
  wrongMessage,
} from "../raft/safety/steps.ts"
import type { WatchedStep } from "../raft/safety/watched-server.ts"
import { oneServer } from "../raft/safety/one-server.ts"
import { wholeCluster } from "../raft/safety/whole-cluster.ts"

/** Whether the step is a call of the project's `lead`, with which the suite appoints a leader. */
const isLead = ({ event }: WatchedStep): boolean => event.type === "lead"

const wrongMatchInLead: ViolationFinder<WatchedStep> = (step) => (isLead(step) ? wrongMatch(step) : null)
const wrongMatchLater: ViolationFinder<WatchedStep> = (step) => (isLead(step) ? null : wrongMatch(step))

const selfAppointment: ViolationFinder<WatchedStep> = (step) => {
  const { before, after } = step
  const isElected = (isLead(step) || before.role === "leader") && after.currentTerm === before.currentTerm
  return after.role === "leader" && !isElected ? `it makes itself the leader of term ${after.currentTerm}` : null
}

const grows = ({ before, after }: WatchedStep): boolean => lastIndex(after.log) > lastIndex(before.log)

const leads: MinimumProgress<WatchedStep> = {
  what: "makes a server the leader",
  isDone: (step) => isLead(step) && step.after.role === "leader",
}

const appends: MinimumProgress<WatchedStep> = {
  what: "appends a command",
  isDone: (step) => step.before.role === "leader" && grows(step),
}

const stores: MinimumProgress<WatchedStep> = {
  what: "stores an entry from a leader",
  isDone: (step) => step.event.type === "AppendEntries" && grows(step),
}

const sendsHeartbeat: MinimumProgress<WatchedStep> = {
  what: "sends a heartbeat",
  isDone: ({ event, effects }) => event.type === "heartbeatTimeout" && sentOf(effects, "AppendEntries").length > 0,
}

const learns: MinimumProgress<WatchedStep> = {
  what: "learns from a follower's reply",
  isDone: ({ before, event, after }) =>
    "success" in event && after.matchIndex[event.from] !== before.matchIndex[event.from],
}

group("5i", "Safety", () => {
  defineSafetyTests(
    [
      { run: oneServer, seeds: 360 },
      { run: wholeCluster, seeds: 25 },
    ],
    [
      { id: "5i.1", findViolation: wrongMatchInLead, progress: leads },
      { id: "5i.2", findViolation: wrongAppend, progress: appends },
      { id: "5i.3", findViolation: wrongMessage, progress: sendsHeartbeat },
      { id: "5i.4", findViolation: wrongLog, progress: stores },
      { id: "5i.5", findViolation: wrongConfirmation, progress: stores },
      { id: "5i.6", findViolation: wrongMatchLater, progress: learns },
      {
        id: "5i.7",
        findViolation: anyOf(forgottenTermOrVote, selfAppointment, wrongCommit, wrongApply),
        progress: anyStep,
      },
      { id: "5i.8", findViolation: changedInPlace, progress: anyStep },
    ],
  )
})
