// Each safety test looks for one kind of safety violation in every step of many runs.
// `tests/support/safety/safety-test.ts` explains how.
import { group } from "#suite"
import { sentOfType } from "../support/raft/build.ts"
import { lastIndex } from "../support/reference.ts"
import { changedInPlace } from "../support/safety/mutated-arguments.ts"
import { anyOf, defineSafetyTests, type ViolationFinder, type MinimumProgress } from "../support/safety/safety-test.ts"
import {
  anyStep,
  forgottenTermOrVote,
  wrongAppend,
  wrongApply,
  wrongCommit,
  wrongConfirmation,
  wrongLog,
  unconfirmedMatchIndex,
  wrongMessage,
} from "../support/safety/steps.ts"
import type { WatchedStep } from "../support/safety/watched-server.ts"
import { oneServerRun } from "../support/safety/one-server.ts"
import { scriptedRuns } from "../support/safety/scripted-runs.ts"
import { wholeClusterRun } from "../support/safety/whole-cluster.ts"

/** Whether the step is a call of the project's `lead`, with which the suite appoints a leader. */
const isLead = ({ event }: WatchedStep): boolean => event.type === "lead"

// A wrong matchIndex has two tests, because `lead` and `step` are separate pieces of the student's code.
const unconfirmedMatchIndexInLead: ViolationFinder<WatchedStep> = (step) =>
  isLead(step) ? unconfirmedMatchIndex(step) : null
const unconfirmedMatchIndexInStep: ViolationFinder<WatchedStep> = (step) =>
  isLead(step) ? null : unconfirmedMatchIndex(step)

/** Finds a server that becomes the leader without a call of `lead`, or that goes on leading in another term. */
const selfAppointment: ViolationFinder<WatchedStep> = (step) => {
  const { before, after } = step
  const isElected = (isLead(step) || before.role === "leader") && after.currentTerm === before.currentTerm
  return after.role === "leader" && !isElected ? `it makes itself the leader of term ${after.currentTerm}` : null
}

const grows = ({ before, after }: WatchedStep): boolean => lastIndex(after.log) > lastIndex(before.log)

// What the code must do at least once to pass. Otherwise, code that does nothing would count as safe.
const leads: MinimumProgress<WatchedStep> = {
  description: "makes a server the leader",
  isDone: (step) => isLead(step) && step.after.role === "leader",
}

const appends: MinimumProgress<WatchedStep> = {
  description: "appends a command",
  isDone: (step) => step.before.role === "leader" && grows(step),
}

const stores: MinimumProgress<WatchedStep> = {
  description: "stores an entry from a leader",
  isDone: (step) => step.event.type === "AppendEntries" && grows(step),
}

const sendsHeartbeat: MinimumProgress<WatchedStep> = {
  description: "sends a heartbeat",
  isDone: ({ event, effects }) => event.type === "heartbeatTimeout" && sentOfType(effects, "AppendEntries").length > 0,
}

const learns: MinimumProgress<WatchedStep> = {
  description: "learns from a follower's reply",
  isDone: ({ before, event, after }) =>
    "success" in event && after.matchIndex[event.from] !== before.matchIndex[event.from],
}

group("5i", "Safety", () => {
  defineSafetyTests({
    runs: () => [{ run: oneServerRun, seeds: 270 }, { run: wholeClusterRun, seeds: 25 }, ...scriptedRuns()],
    invariants: [
      {
        id: "5i.1",
        title: "a new leader never counts copies from an earlier term as leader",
        rules: [1],
        findViolation: unconfirmedMatchIndexInLead,
        progress: leads,
      },
      {
        id: "5i.2",
        title: "only a leader sends AppendEntries, and never with wrong entries or too high a leaderCommit",
        rules: [2, 5],
        findViolation: wrongMessage,
        progress: sendsHeartbeat,
      },
      {
        id: "5i.3",
        title: "only a leader appends a command, once, in its own term, and it reports the right entry",
        rules: [8, 9],
        findViolation: wrongAppend,
        progress: appends,
      },
      {
        id: "5i.4",
        title: "a leader never counts a copy that the follower has not confirmed",
        rules: [10, 11],
        findViolation: unconfirmedMatchIndexInStep,
        progress: learns,
      },
      {
        id: "5i.5",
        title: "a follower never removes an entry that its leader has, or stores one that does not fit",
        rules: [16],
        findViolation: wrongLog,
        progress: stores,
      },
      {
        id: "5i.6",
        title: "a follower never confirms an entry that it lacks, or that is not its leader's",
        rules: [16, 19],
        findViolation: wrongConfirmation,
        progress: stores,
      },
      {
        id: "5i.7",
        title: "replication never forgets a term or a vote, and makes no leader or commit without reason",
        rules: [20],
        findViolation: anyOf(forgottenTermOrVote, selfAppointment, wrongCommit, wrongApply),
        progress: anyStep,
      },
      {
        id: "5i.8",
        title: "the log, the term and the vote that were passed in are never changed",
        rules: [20],
        findViolation: changedInPlace,
        progress: anyStep,
      },
    ],
  })
})
