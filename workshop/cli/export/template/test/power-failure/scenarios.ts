/** Provided: what the servers are doing when the power fails. */
import type { ServerId } from "../../../../../../projects/03-planning/contract.ts"
import type { AnyCluster } from "./memory-cluster.ts"

export interface Scenario {
  readonly name: string
  readonly servers: readonly ServerId[]
  /** Every smallest group of servers that must be able to go on without the others. */
  readonly majorities: readonly (readonly ServerId[])[]
  /** The keys that the scenario writes successfully if nothing disturbs it. */
  readonly keys: readonly string[]
  readonly play: (cluster: AnyCluster, write: (key: string) => Promise<void>) => Promise<void>
}

const threeServers = {
  servers: ["n1", "n2", "n3"],
  majorities: [
    ["n1", "n2"],
    ["n2", "n3"],
    ["n3", "n1"],
  ],
}

/** Each write reaches only two servers, so that both of their copies are needed. */
const failover: Scenario = {
  ...threeServers,
  name: "three servers",
  keys: ["a", "b", "c", "d"],
  play: async (cluster, write) => {
    cluster.connect("n1", "n2")
    await write("a")

    // n1 appends entries that nobody else gets, and n2 takes over.
    cluster.connect("n1")
    await write("x")
    await write("y")
    cluster.connect("n2", "n3")
    await write("b")

    // n1 comes back in n2's place, and n3 overwrites those entries.
    cluster.connect("n3", "n1")
    await write("c")

    // n1 learns of a new term from n2, whose log is behind. So its vote for n3 changes nothing else in its state.
    cluster.restart("n2")
    cluster.restart("n3")
    cluster.connect("n2", "n1")
    await cluster.timeOut("n2")
    await cluster.timeOut("n2")
    cluster.connect("n3", "n1")
    await write("d")
  },
}

/** The entries beyond the new end of a log must not come back from the disk. */
const shrinkingLog: Scenario = {
  ...threeServers,
  name: "a log that gets shorter",
  keys: ["a", "b"],
  play: async (cluster, write) => {
    cluster.connect("n1", "n2")
    await cluster.timeOut("n1")
    cluster.connect("n1")
    for (const key of ["v", "w", "x", "y", "z"]) await write(key)

    cluster.connect("n2", "n3")
    await write("a")
    cluster.connect("n2", "n1")
    await write("b")
  },
}

/** Only here is an entry committed in the step that appends it, so that a reply could overtake its save. */
const oneServer: Scenario = {
  name: "one server",
  servers: ["n1"],
  majorities: [["n1"]],
  keys: ["a", "b"],
  play: async (_cluster, write) => {
    await write("a")
    await write("b")
  },
}

export const scenarios: readonly Scenario[] = [failover, shrinkingLog, oneServer]
