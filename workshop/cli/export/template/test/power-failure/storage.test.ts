/** Provided: cuts the power of servers that use the replica and the storage in `projects/11-the-rest-of-raft`. */
import { chapters, handleAll, openStorage, startFullReplica, startNode, stepWith } from "#11-the-rest-of-raft"
import { describe } from "vitest"
import type { ElectionTimeout, HeartbeatTimeout } from "../../../../../../projects/03-planning/contract.ts"
import type { WaitingClient } from "../../../../../../projects/10-the-system/contract.ts"
import { entriesFirst } from "../../../../../../projects/10-the-system/given/entries-first.ts"
import type {
  FullMessage,
  FullReplica,
  MinimumElectionTimeout,
} from "../../../../../../projects/11-the-rest-of-raft/contract.ts"
import { limits } from "../../../../../../projects/11-the-rest-of-raft/given/machine.ts"
import { addresses, type ServerCode } from "./memory-server.ts"
import { testPowerFailures } from "./tests.ts"

type Timeout = ElectionTimeout | HeartbeatTimeout | MinimumElectionTimeout

/** The log is compacted so early that the power also fails while snapshots are saved. */
const options = { step: stepWith(chapters), cluster: addresses, compactAt: 4, ...limits }

const code: ServerCode<FullReplica<WaitingClient>, Timeout, FullMessage> = {
  open: (folder, id, voters) => {
    const storage = openStorage({ folder, where: "memory", voters })
    return { replica: startFullReplica(startNode(id, storage.saved)), disk: storage }
  },
  handleAll: (replica, inputs) => {
    const handled = handleAll(options, replica, inputs)
    return { ...handled, outputs: entriesFirst(handled.outputs.filter((output) => output.type !== "tell")) }
  },
  timers: {
    heartbeat: { type: "heartbeatTimeout" },
    candidate: [{ type: "minimumElectionTimeout" }, { type: "electionTimeout" }],
    voter: [{ type: "minimumElectionTimeout" }],
  },
}

describe("the storage, the engine and the servers' replica", () => testPowerFailures(code))
