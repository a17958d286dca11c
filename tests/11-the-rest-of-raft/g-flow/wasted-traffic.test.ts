/**
 * Tests that a leader sends a follower little more than the follower lacks. A leader can keep every safety rule and
 * still flood a follower. Speeds are in characters per second, and times in simulated milliseconds.
 */
import { test, group } from "#suite"
import type { ServerId } from "../../../projects/03-planning/contract.ts"
import type { Chapter } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { servers } from "../../support/raft/build.ts"
import { termAt } from "../../support/reference.ts"
import { estimateSize, SlowLinks, unreliableReplies } from "../support/clusters/slow-links.ts"

const absence = "n3 misses some entries, and 100 heartbeats queue up for it; then it returns"
const rules = [50, 51, 52, 53, 54, 55]

group("11g", "Wasted traffic", { timeFactor: 5 }, () => {
  test("11g.48", "a follower that returns is not flooded", { rules }, () => {
    checkCatchUp(absence, withAbsentN3)
  })

  test("11g.49", "a new leader sends a follower little more than it lacks", { rules }, () => {
    const prepare = (chapters: readonly Chapter[]): SlowLinks => {
      const cluster = withAbsentN3(chapters)
      cluster.elect("n2")
      cluster.run(5_000)
      return cluster
    }
    checkCatchUp("n3 misses some entries; n2 is elected; the heartbeats of both leaders queue up for n3", prepare, {
      leader: "n2",
    })
  })

  test("11g.50", "a long conflict is repaired with little more than the new entries", { rules }, () => {
    const prepare = (chapters: readonly Chapter[]): SlowLinks => {
      const cluster = withSharedLog(chapters)
      cluster.write("n1", commands({ count: 200, length: 10 }), ["n1"])
      cluster.elect("n2")
      cluster.write("n2", commands({ count: 100, length: 10_000 }), ["n1"])
      cluster.hold("n1")
      cluster.elect("n3")
      cluster.run(2_000)
      return cluster
    }
    checkCatchUp("n1 is cut off with 200 entries that nobody else has; n2 leads, then n3; n1 returns", prepare, {
      leader: "n3",
      id: "n1",
    })
  })

  test("11g.51", "a new member is sent the log about once", { rules }, () => {
    const prepare = (chapters: readonly Chapter[]): SlowLinks => {
      const cluster = new SlowLinks([...chapters, "membership"], 4, servers(3))
      cluster.write("n1", commands({ count: 60 }))
      cluster.hold("n4")
      cluster.handle("n1", { type: "changeMembership", voters: servers(4) })
      cluster.run(2_000)
      return cluster
    }
    checkCatchUp("n4 is added, and starts two seconds later", prepare, { id: "n4" })
  })

  test("11g.52", "replies that are duplicated or late waste little", { rules }, () => {
    for (const [description, deliveryDelays] of Object.entries(unreliableReplies())) {
      checkCatchUp(
        `${absence}; ${description}`,
        (chapters) => withAbsentN3(chapters, commands({ count: 12, length: 100_000 })),
        {
          deliveryDelays,
        },
      )
    }
  })
})

/**
 * Checks the time and cost of catching up, with and without fast backtracking, on a slow link and on a fast one.
 * `prepare` returns a cluster in which the server `id` is behind.
 */
function checkCatchUp(
  variation: string,
  prepare: (chapters: readonly Chapter[]) => SlowLinks,
  { leader = "n1", id = "n3", deliveryDelays = (): readonly number[] => [0] }: CatchUpOptions = {},
): void {
  for (const chapters of [["flow"], ["flow", "backtracking"]] as const) {
    for (const speed of [500_000, 20_000_000]) {
      const cluster = prepare(chapters)
      cluster.speed = speed
      cluster.deliveryDelays = deliveryDelays

      const lacking = () =>
        cluster.node(leader).log.entries.filter(({ term }, i) => termAt(cluster.node(id).log, i + 1) !== term)
      const scenario = `with the chapters ${chapters.join(" and ")}: ${variation}`
      cluster.assertCatchUp(id, estimateSize(lacking()), scenario, () => lacking().length === 0)
    }
  }
}

interface CatchUpOptions {
  readonly leader?: ServerId
  readonly id?: ServerId
  /** The delay of each copy of a message that arrives. Default: one copy, without delay. */
  readonly deliveryDelays?: SlowLinks["deliveryDelays"]
}

/** A cluster whose three servers share 2 MB of entries, so that a leader that goes back too far sends much more. */
function withSharedLog(chapters: readonly Chapter[]): SlowLinks {
  const cluster = new SlowLinks(chapters)
  cluster.write("n1", commands({ count: 20, length: 100_000 }))
  return cluster
}

/** A cluster in which n3 has missed some commands, and messages for it have queued up. */
function withAbsentN3(chapters: readonly Chapter[], missed = commands({ count: 60 })): SlowLinks {
  const cluster = withSharedLog(chapters)
  cluster.write("n1", missed, ["n3"]) // n3 is cut off meanwhile
  cluster.hold("n3")
  cluster.run(5_000)
  return cluster
}

function commands({ count, length = 20_000 }: { count: number; length?: number }): readonly string[] {
  return Array<string>(count).fill("x".repeat(length))
}
