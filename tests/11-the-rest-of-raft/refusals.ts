import { holds } from "#suite"
import type { Term } from "../../projects/03-planning/contract.ts"
import { logOf, vote } from "../raft/build.ts"
import { FullCluster } from "./full-cluster.ts"
import { stepWith } from "./project.ts"
import { savedAs } from "./starts.ts"

/** Measures how quickly a leader finds the first entry at which a follower's log differs. */

/** Counts how many times a follower with a different log refuses a new leader's entries before accepting them. */
export function refusals(mine: readonly Term[], theirs: readonly Term[]): number {
  const saved = {
    n1: savedAs({ currentTerm: 99, log: logOf(...mine) }),
    n2: savedAs({ currentTerm: 99, log: logOf(...theirs) }),
  }
  const cluster = new FullCluster(["n1", "n2"], { step: stepWith(["backtracking"]), saved })
  cluster.timeout("n1")
  cluster.loseAll()
  cluster.handle("n1", vote("n3", "n1", cluster.node("n1").currentTerm))
  for (let refused = 0; refused < 200; refused++) {
    cluster.deliverWhere(({ type, to }) => type === "AppendEntries" && to === "n2", 1)
    const answer = cluster.inFlight.find((message) => message.type === "AppendEntriesResponse")
    if (!answer) break
    if (answer.success) return refused
    cluster.deliverWhere((message) => message === answer)
  }
  holds(false, cluster.story(), "the leader to retry until n2 accepts", "no further attempt")
  return Number.POSITIVE_INFINITY
}
