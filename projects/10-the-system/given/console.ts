import { describe, others } from "#03-planning"
import type { ConsoleCommands, RaftNode } from "../../03-planning/contract.ts"
import { formatLog } from "../../03-planning/given/format-log.ts"
import type { ConsoleTarget } from "../contract.ts"

/** Provided. Returns the operator commands. They are also available through `redis-cli`, as in `RAFT state`. */
export function consoleCommands(engine: ConsoleTarget): ConsoleCommands {
  return {
    state: {
      usage: "state",
      help: "this server's role, term and leader, and the length of its log",
      run: () => describe(engine.node),
    },
    status: { usage: "status", help: "the same information in JSON, for scripts", run: () => status(engine.node) },
    log: {
      usage: "log",
      help: "the end of this server's log, with committed entries marked",
      run: () => formatLog(engine.node),
    },
    leader: {
      usage: "leader",
      help: "the leader, as far as this server knows",
      run: () => engine.node.leader ?? "this server does not know of a leader",
    },
    pause: {
      usage: "pause",
      help: "stop handling events until `resume`; incoming events are queued",
      run: () => {
        engine.pause()
        return "paused"
      },
    },
    stepdown: {
      usage: "stepdown",
      help: "step down as leader to trigger an election",
      run: () => stepDown(engine),
    },
    resume: {
      usage: "resume",
      help: "continue after `pause`",
      run: () => {
        engine.resume()
        return describe(engine.node)
      },
    },
  }
}

/** Sends the leader a message with a newer term, so that it becomes a follower (section 5.1). */
function stepDown(engine: ConsoleTarget): string {
  const { id, role, currentTerm } = engine.node
  const [other] = others(engine.node)
  if (role !== "leader") return `${id} is not the leader`
  if (other === undefined) return "there is no other server that could lead"

  const term = currentTerm + 1
  engine.put({ type: "RequestVoteResponse", from: other, to: id, term, voteGranted: false })
  return `${id} is stepping down; run \`leader\` to see the current leader`
}

function status({ id, role, currentTerm, leader, log, commitIndex, lastApplied }: RaftNode): string {
  const lastIndex = log.base.index + log.entries.length
  const lastTerms = log.entries.slice(-4).map(({ term }) => term) // the lab draws these entries
  return JSON.stringify({ id, role, currentTerm, leader, lastIndex, lastTerms, commitIndex, lastApplied })
}
