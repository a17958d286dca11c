/**
 * A run in which every server is the project's, and gets the messages that the others have really sent. That finds
 * mistakes with two halves, such as a follower that puts a matchIndex in a refusal and a leader that believes it.
 */
import type { Message } from "../../../projects/03-planning/contract.ts"
import * as build from "../build.ts"
import { endOf } from "../build.ts"
import type { Story } from "./check.ts"
import type { Choices } from "./choices.ts"
import { Leaders } from "./leaders.ts"
import { lastTermOf } from "./logs.ts"
import { hasQuorum } from "./members.ts"
import { someFollowers } from "./starts.ts"
import { hasElections, WatchedServer, type Step } from "./watched-server.ts"

const moves = [
  ["elect", 1],
  ["deliver", 8],
  ["propose", 3],
  ["heartbeat", 2],
  ["again", 1],
  ["lose", 1],
  ["restart", 0.3],
  ["compact", 0.5],
] as const

export function* wholeCluster(choose: Choices, story: Story): Generator<Step> {
  const leaders = new Leaders(choose)
  const servers = someFollowers(choose, leaders).map((node) => new WatchedServer(node, leaders, story))
  const inFlight: Message[] = []
  const delivered: Message[] = []

  function* make(move: (typeof moves)[number][0]): Generator<Step> {
    const anyone = choose.pick(servers)
    const leader = [anyone, ...servers].find(({ node }) => node.role === "leader")
    const takeFrom = (list: Message[]) => list.splice(choose.upTo(list.length - 1), 1 + choose.upTo(3))
    switch (move) {
      case "elect":
        return yield* hasElections() ? anyone.receive({ type: "electionTimeout" }) : appoint(anyone, servers)
      case "deliver":
      case "again":
        for (const message of takeFrom(move === "again" ? delivered : inFlight)) {
          delivered.unshift(message)
          yield* servers.find(({ id }) => id === message.to)?.receive(message) ?? []
        }
        return
      case "propose":
        return yield* leader?.receive({ type: "propose", command: leaders.command() }) ?? []
      case "heartbeat":
        return yield* leader?.receive({ type: "heartbeatTimeout" }) ?? []
      case "lose":
        return void takeFrom(inFlight)
      case "restart":
        return anyone.restart()
      case "compact":
        return anyone.compact()
    }
  }

  while (choose.goesOn(45)) {
    const isIdle = inFlight.length === 0 && servers.every(({ node }) => node.role !== "leader")
    for (const step of make(choose.move(isIdle ? moves.slice(0, 1) : moves))) {
      yield step
      inFlight.push(...build.sent(step.effects))
    }
  }
}

/** Before project 7: makes a server the leader if a quorum would vote for it (section 5.4.1). */
function* appoint(winner: WatchedServer, servers: readonly WatchedServer[]): Generator<Step> {
  const { log } = winner.node
  const voters = servers.filter(
    ({ node }) => (lastTermOf(log) - lastTermOf(node.log) || endOf(log) - endOf(node.log)) >= 0,
  )
  if (!hasQuorum(winner.members, (voter) => voters.some(({ id }) => id === voter))) return
  const term = 1 + Math.max(...servers.map(({ node }) => node.currentTerm))
  for (const voter of voters) if (voter !== winner) voter.enter(term)
  yield* winner.lead(term)
}
