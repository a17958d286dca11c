/**
 * Generates a random run of a whole cluster, for the safety tests (see `safety-test.ts`). Every server runs the
 * project's code, and receives the messages that the others have really sent. This finds bugs that need a mistake on
 * both sides, such as a follower that puts a matchIndex in a refusal and a leader that believes it.
 */
import type { Message } from "../../../projects/03-planning/contract.ts"
import * as build from "../raft/build.ts"
import { lastIndex } from "../reference.ts"
import type { Trace } from "./safety-test.ts"
import type { Choices } from "./choices.ts"
import { LeaderLogs } from "./leader-logs.ts"
import { lastTermOf } from "./logs.ts"
import { hasQuorum } from "./members.ts"
import { chooseFollowers } from "./initial-states.ts"
import { hasElections, WatchedServer, type WatchedStep } from "./watched-server.ts"

const elect = { name: "elect", weight: 1 } as const

/** The kinds of move, that is, of things that can happen next. `again` delivers earlier messages a second time. */
const moves = [
  elect,
  { name: "deliver", weight: 8 },
  { name: "propose", weight: 3 },
  { name: "heartbeat", weight: 2 },
  { name: "again", weight: 1 },
  { name: "lose", weight: 1 },
  { name: "restart", weight: 0.3 },
  { name: "compact", weight: 0.5 },
] as const

type Move = (typeof moves)[number]["name"]

/** The length of a run, in groups of choices: a few for the starting state, and then one for each move. */
const maxRunLength = 45

/** Removes up to four consecutive messages from a list, and returns them. */
function takeMessages(choose: Choices, list: Message[]): readonly Message[] {
  const first = choose.upTo(list.length - 1)
  const count = 1 + choose.upTo(3)
  return list.splice(first, count)
}

export function* wholeClusterRun(choose: Choices, trace: Trace): Generator<WatchedStep> {
  const leaders = new LeaderLogs(choose)
  const servers = chooseFollowers(choose, leaders).map((node) => new WatchedServer(node, leaders, trace))
  const inFlight: Message[] = []
  const delivered: Message[] = []

  function* deliverFrom(list: Message[]): Generator<WatchedStep> {
    for (const message of takeMessages(choose, list)) {
      delivered.unshift(message)
      const receiver = servers.find(({ id }) => id === message.to)
      if (receiver) yield* receiver.receive(message)
    }
  }

  function* makeMove(move: Move): Generator<WatchedStep> {
    const anyone = choose.pick(servers)
    const leader = [anyone, ...servers].find(({ node }) => node.role === "leader")

    switch (move) {
      case "elect":
        return yield* hasElections() ? anyone.receive({ type: "electionTimeout" }) : appoint(anyone, servers)
      case "deliver":
        return yield* deliverFrom(inFlight)
      case "again":
        return yield* deliverFrom(delivered)
      case "propose":
        if (leader) yield* leader.receive({ type: "propose", command: leaders.command() })
        return
      case "heartbeat":
        if (leader) yield* leader.receive({ type: "heartbeatTimeout" })
        return
      case "lose":
        takeMessages(choose, inFlight)
        return
      case "restart":
        return anyone.restart()
      case "compact":
        return anyone.compact(leaders)
    }
  }

  while (choose.beginMove(maxRunLength)) {
    const isIdle = inFlight.length === 0 && servers.every(({ node }) => node.role !== "leader")
    const move = choose.move(isIdle ? [elect] : moves)
    for (const step of makeMove(move)) {
      yield step
      inFlight.push(...build.sent(step.effects))
    }
  }
}

/**
 * Replaces an election in projects 5 and 6, which have none yet. Makes `winner` the leader of a new term if its log is
 * at least as up to date as those of a quorum (section 5.4.1).
 */
function* appoint(winner: WatchedServer, servers: readonly WatchedServer[]): Generator<WatchedStep> {
  const { log } = winner.node
  const voters = servers.filter(({ node }) => {
    // Compare the last terms, and on a tie the lengths.
    const advantage = lastTermOf(log) - lastTermOf(node.log) || lastIndex(log) - lastIndex(node.log)
    return advantage >= 0
  })
  if (!hasQuorum(winner.members, (voter) => voters.some(({ id }) => id === voter))) return

  const term = 1 + Math.max(...servers.map(({ node }) => node.currentTerm))
  for (const voter of voters) if (voter !== winner) voter.enterTerm(term)
  yield* winner.lead(term)
}
