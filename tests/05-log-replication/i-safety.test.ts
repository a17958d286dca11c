import { group } from "#suite"
import { endOf, sentOf } from "../raft/build.ts"
import { anyOf, checkSafety, type Danger, type Work } from "../raft/safety/check.ts"
import {
  anyStep,
  forgetting,
  wrongAppend,
  wrongApply,
  wrongCommit,
  wrongConfirmation,
  wrongLog,
  wrongMatch,
  wrongMessage,
} from "../raft/safety/steps.ts"
import type { Step } from "../raft/safety/watched-server.ts"
import { oneServer } from "../raft/safety/one-server.ts"
import { wholeCluster } from "../raft/safety/whole-cluster.ts"

const isLead = ({ event }: Step): boolean => event.type === "lead"

const selfAppointment: Danger<Step> = (step) => {
  const { before, after } = step
  const isElected = (isLead(step) || before.role === "leader") && after.currentTerm === before.currentTerm
  return after.role === "leader" && !isElected ? `it makes itself the leader of term ${after.currentTerm}` : null
}

const grows = ({ before, after }: Step): boolean => endOf(after.log) > endOf(before.log)

const leads: Work<Step> = ["makes a server the leader", (step) => isLead(step) && step.after.role === "leader"]
const appends: Work<Step> = ["appends a command", (step) => step.before.role === "leader" && grows(step)]
const stores: Work<Step> = [
  "stores an entry from a leader",
  (step) => step.event.type === "AppendEntries" && grows(step),
]
const beats: Work<Step> = [
  "sends a heartbeat",
  ({ event, effects }) => event.type === "heartbeatTimeout" && sentOf(effects, "AppendEntries").length > 0,
]
const learns: Work<Step> = [
  "learns from a follower's reply",
  ({ before, event, after }) => "success" in event && after.matchIndex[event.from] !== before.matchIndex[event.from],
]

group("5i", "Safety", () => {
  checkSafety(
    [
      [oneServer, 360],
      [wholeCluster, 25],
    ],
    [
      ["5i.1", (step) => (isLead(step) ? wrongMatch(step) : null), leads],
      ["5i.2", wrongAppend, appends],
      ["5i.3", wrongMessage, beats],
      ["5i.4", wrongLog, stores],
      ["5i.5", wrongConfirmation, stores],
      ["5i.6", (step) => (isLead(step) ? null : wrongMatch(step)), learns],
      ["5i.7", anyOf(forgetting, selfAppointment, wrongCommit, wrongApply), anyStep],
    ],
  )
})
