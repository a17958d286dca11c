/** Helpers for the tests that start real servers in the test's own process. */
import { assertTrue, assertEqual, show, type After } from "#suite"
import type { Cluster, Folder, RaftServer, ServerOptions, Timing } from "../../../../projects/10-the-system/contract.ts"
import { isFree } from "../../../../workshop/lib/ports.ts"
import type { Status } from "../../../../workshop/raft/cluster/status.ts"
import {
  relaxedTiming,
  tempFolder,
  freeAddresses,
  TestCluster,
  type StartServer,
  type ClusterOptions,
} from "../../../support/real-cluster/cluster.ts"
import { project } from "../project.ts"
import { Disk } from "../../../support/disk/disk.ts"

/** Fails unless `reply` starts with `beginning`. */
export function assertStartsWith(reply: string, beginning: string, scenario: string): void {
  assertTrue(reply.startsWith(beginning), {
    scenario,
    expected: `a reply starting with ${beginning}`,
    got: show(reply.slice(0, 200)),
  })
}

export async function fetchStatus(testCluster: TestCluster, id: string): Promise<Status> {
  return JSON.parse(await testCluster.console(id, "status")) as Status
}

/** Starts the first server of a cluster (a single-server one by default). The server is closed when the test ends. */
export async function startOneServer(
  after: After,
  overrides: Partial<ServerOptions> = {},
  disk?: Folder,
): Promise<RaftServer> {
  const options = {
    cluster: await freeAddresses(1),
    id: "n1",
    data: tempFolder(after),
    timing: relaxedTiming,
    isNew: true,
    ...overrides,
  }
  const server = await project.startServer(options, disk)
  after(() => server.close())
  return server
}

/** Starts a server as `startOneServer` does, and closes it at once. */
export async function startAndClose(after: After, options: Partial<ServerOptions>, disk?: Folder): Promise<void> {
  const server = await startOneServer(after, options, disk)
  await server.close()
}

/** Fails unless both of n1's ports are free. */
export async function assertPortsAreFree({ n1 }: Cluster, scenario: string): Promise<void> {
  const [raft, client] = await Promise.all([isFree(n1?.raft.port ?? 0), isFree(n1?.client.port ?? 0)])
  assertEqual({ raft, client }, { raft: true, client: true }, `${scenario}: whether its ports are free`)
}

/** Starts three servers whose journals are on disks that the test controls. `diskOf` returns a server's disk. */
export async function startOnDisks(after: After, timing: Partial<Timing> = relaxedTiming) {
  const disks = new Map<string, Disk>()
  const diskOf = (id: string): Disk => {
    const disk = disks.get(id) ?? new Disk()
    disks.set(id, disk)
    return disk
  }

  const start: StartServer = (options) => project.startServer(options, diskOf(options.id).open())
  return { testCluster: await TestCluster.start(after, { timing }, start), diskOf }
}

/** Starts a cluster of the servers under test. */
export function startCluster(after: After, options: ClusterOptions = {}): Promise<TestCluster> {
  return TestCluster.start(after, options, (serverOptions) => project.startServer(serverOptions))
}
