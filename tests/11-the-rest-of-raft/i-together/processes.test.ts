/** Runs the student's servers as separate processes, and kills them while clients send commands (rule 71). */
import { test, group } from "#suite"
import { leaderOf, start, startProcesses } from "../../support/real-cluster/processes.ts"
import { startLoad } from "../support/together/operator.ts"

group("11i", "Everything at once", { timeFactor: 4, expensive: true, startsPrograms: true }, () => {
  test(
    "11i.11",
    "kill -9 on one server, then on all, while logs are being compacted",
    { rules: [71] },
    async ({ after }) => {
      const cluster = await startProcesses(after, { flags: ["--compact-at", "40"] })
      const clients = startLoad(after, cluster)
      await clients.waitForReplies(80)

      const first = await leaderOf(cluster)
      cluster.kill(first)
      await clients.waitForReplies(80)
      await start(cluster, [first])

      const second = await leaderOf(cluster)
      const follower = cluster.ids.find((id) => id !== first && id !== second) ?? first
      cluster.kill(follower)
      await clients.waitForReplies(60)
      await start(cluster, [follower])

      for (const id of cluster.ids) cluster.kill(id)
      await start(cluster, cluster.ids)
      await clients.waitForReplies(40)

      await clients.stopAndCheck(
        "the leader, a follower and then all three servers are killed under load; logs are compacted at 40 entries",
      )
    },
  )
})
