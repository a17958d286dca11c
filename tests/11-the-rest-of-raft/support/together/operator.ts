/** What an operator does to a cluster of real servers: start clients, and send console commands. */
import type { After } from "#suite"
import { loadClient } from "../../../../workshop/raft/loader/loader.ts"
import { referenceSource } from "../../../../workshop/test-runner/compile/code-source.ts"
import { pollFor, type TestCluster } from "../../../support/real-cluster/cluster.ts"
import { TestLoad } from "../../../support/real-cluster/load.ts"

/** The reference client is used because only the servers are under test here. */
const { connectCluster } = await loadClient(referenceSource)

export function startLoad(after: After, { addresses }: Pick<TestCluster, "addresses">): TestLoad {
  return new TestLoad(after, addresses, connectCluster)
}

/** Keeps sending a console command to the leader until the command takes effect. */
export async function repeatCommand(
  cluster: TestCluster,
  words: readonly string[],
  isDone: (leader: string) => Promise<boolean>,
): Promise<void> {
  await pollFor(`${words.join(" ")} to take effect`, async () => {
    const leader = await cluster.leader()
    if (await isDone(leader)) return true
    await cluster.console(leader, ...words)
    return undefined
  })
}

export async function changeMembers(cluster: TestCluster, ...voters: readonly string[]): Promise<void> {
  await repeatCommand(cluster, ["members", ...voters], async (leader) => {
    const members = await cluster.console(leader, "members")
    return members.split(", ").toSorted().join() === voters.toSorted().join()
  })
}
