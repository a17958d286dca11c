import { group } from "#suite"
import type { Project } from "../../projects/05-log-replication/contract.ts"
import { candidate, endOf, leader, logOf, sentOf, server, servers } from "../raft/build.ts"
import { formatNode } from "../raft/format.ts"
import { anyOf, lenient, safetyCheck, unexamined, type Trial } from "../raft/safety/check.ts"
import { sharedUpTo } from "../raft/safety/logs.ts"
import { following, leading, oldProgress } from "../raft/safety/situations.ts"
import { anyStep, forgetting, stepsIn, take, type Step } from "../raft/safety/steps.ts"
import {
  wrongAppend,
  wrongCommit,
  wrongConfirmation,
  wrongLog,
  wrongMatch,
  wrongMessage,
} from "../raft/safety/steps.ts"
import { change } from "../raft/shapes.ts"

const project = lenient<Pick<Project, "lead">>({ lead: unexamined })

/** A server that has led before, or has not, is made the leader. That is judged like a step, with a heartbeat as its event. */
const appointments = (): readonly Trial<Step>[] =>
  [server, candidate].flatMap((make) =>
    [{}, oldProgress(servers(3).slice(1))].map((progress) => () => {
      const before = make("n1", { currentTerm: 5, votedFor: "n1", log: logOf(1, 3), ...progress })
      const result = project.lead(before)
      const [after, effects] = [{ ...before, ...result.set }, result.effects ?? []]
      const describe = () => `${formatNode(before)}\nlead is called\nafterwards, ${formatNode(after)}`
      return { before, event: { type: "heartbeatTimeout" }, after, effects, result, shape: change, describe }
    }),
  )

const andAppointments = (trials: () => readonly Trial<Step>[]) => () => [...trials(), ...appointments()]

/**
 * A follower refuses a message, and the leader gets that very reply. A matchIndex in a refusal does no harm until a leader believes it,
 * so neither half can be judged alone.
 */
const ownRefusals = (): readonly Trial<Step>[] =>
  following().flatMap((situation) => {
    const { before: follower, event, theirs } = situation
    if (!theirs || event.type !== "AppendEntries" || event.prevLogIndex <= sharedUpTo(follower.log, theirs)) return []
    const before = leader("n2", { currentTerm: event.term, log: theirs, commitIndex: theirs.base.index })
    const trial = (): Step => {
      const [reply] = sentOf(take(situation).effects, "AppendEntriesResponse").filter(({ success }) => !success)
      if (!reply) throw new Error("there is no refusal to pass on")
      return take({ before, event: reply })
    }
    return [trial]
  })

const sends = ({ effects }: Step): boolean => sentOf(effects, "AppendEntries").length > 0
const grows = ({ before, after }: Step): boolean => endOf(after.log) > endOf(before.log)

group("5i", "Safety", () => {
  safetyCheck("5i.1", appointments, wrongMatch, ["makes a server the leader", ({ after }) => after.role === "leader"])

  safetyCheck("5i.2", andAppointments(stepsIn(leading)), wrongAppend, [
    "appends a command",
    (step) => step.before.role === "leader" && grows(step),
  ])

  safetyCheck("5i.3", andAppointments(stepsIn(leading)), wrongMessage, [
    "sends a heartbeat",
    (step) => step.before.role === "leader" && step.event.type === "heartbeatTimeout" && sends(step),
  ])

  safetyCheck("5i.4", stepsIn(following), wrongLog, ["stores an entry from a leader", grows])

  safetyCheck("5i.5", stepsIn(following), wrongConfirmation, ["stores an entry from a leader", grows])

  safetyCheck("5i.6", () => [...stepsIn(leading)(), ...ownRefusals()], wrongMatch, [
    "learns from a follower's reply",
    ({ before, event, after }) => "from" in event && after.matchIndex[event.from] !== before.matchIndex[event.from],
  ])

  const selfAppointment = ({ before, after, shape }: Step): string | null =>
    shape !== change && after.role === "leader" && before.role !== "leader" ? "it makes itself the leader" : null

  safetyCheck(
    "5i.7",
    andAppointments(stepsIn(following, leading)),
    anyOf(forgetting, selfAppointment, wrongCommit),
    anyStep,
  )
})
