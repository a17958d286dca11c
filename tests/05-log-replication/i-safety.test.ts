// Safety tests judge every step of generated runs. `tests/raft/safety/safety-test.ts` explains `Danger` and `Work`.
import { group } from "#suite"
import { sentOf } from "../raft/build.ts"
import { lastIndex } from "../raft/reference.ts"
import { changedInPlace } from "../raft/safety/arguments.ts"
import { anyOf, defineSafetyTests, type Danger, type Work } from "../raft/safety/safety-test.ts"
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

const wrongMatchInLead: Danger<WatchedStep> = (step) => (isLead(step) ? wrongMatch(step) : null)
const wrongMatchLater: Danger<WatchedStep> = (step) => (isLead(step) ? null : wrongMatch(step))

const selfAppointment: Danger<WatchedStep> = (step) => {
  const { before, after } = step
  const isElected = (isLead(step) || before.role === "leader") && after.currentTerm === before.currentTerm
  return after.role === "leader" && !isElected ? `it makes itself the leader of term ${after.currentTerm}` : null
}

const grows = ({ before, after }: WatchedStep): boolean => lastIndex(after.log) > lastIndex(before.log)

const leads: Work<WatchedStep> = {
  what: "makes a server the leader",
  isDone: (step) => isLead(step) && step.after.role === "leader",
}

const appends: Work<WatchedStep> = {
  what: "appends a command",
  isDone: (step) => step.before.role === "leader" && grows(step),
}

const stores: Work<WatchedStep> = {
  what: "stores an entry from a leader",
  isDone: (step) => step.event.type === "AppendEntries" && grows(step),
}

const sendsHeartbeat: Work<WatchedStep> = {
  what: "sends a heartbeat",
  isDone: ({ event, effects }) => event.type === "heartbeatTimeout" && sentOf(effects, "AppendEntries").length > 0,
}

const learns: Work<WatchedStep> = {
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
      { id: "5i.1", danger: wrongMatchInLead, work: leads },
      { id: "5i.2", danger: wrongAppend, work: appends },
      { id: "5i.3", danger: wrongMessage, work: sendsHeartbeat },
      { id: "5i.4", danger: wrongLog, work: stores },
      { id: "5i.5", danger: wrongConfirmation, work: stores },
      { id: "5i.6", danger: wrongMatchLater, work: learns },
      { id: "5i.7", danger: anyOf(forgottenTermOrVote, selfAppointment, wrongCommit, wrongApply), work: anyStep },
      { id: "5i.8", danger: changedInPlace, work: anyStep },
    ],
  )
})
