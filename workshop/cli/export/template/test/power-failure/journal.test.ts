/** Provided: cuts the power of servers that use the replica and the journal in `projects/10-the-system`. */
import { handle, handleAll, openJournal, startReplica } from "#10-the-system"
import { describe } from "vitest"
import type { ElectionTimeout, HeartbeatTimeout, Message } from "../../../../../../projects/03-planning/contract.ts"
import type { Output, Replica, WaitingClient } from "../../../../../../projects/10-the-system/contract.ts"
import { entriesFirst } from "../../../../../../projects/10-the-system/given/entries-first.ts"
import { addresses, type ServerCode } from "./memory-server.ts"
import { testPowerFailures } from "./tests.ts"

type Code = ServerCode<Replica<WaitingClient>, ElectionTimeout | HeartbeatTimeout, Message>

const inBatches: Code = {
  open: (folder, id, voters) => {
    const journal = openJournal({ folder, where: "memory", id, voters })
    return { replica: startReplica(journal.node), disk: journal }
  },
  handleAll: (replica, inputs) => {
    const handled = handleAll(addresses, replica, inputs)
    return { ...handled, outputs: entriesFirst(handled.outputs) }
  },
  timers: { heartbeat: { type: "heartbeatTimeout" }, candidate: [{ type: "electionTimeout" }], voter: [] },
}

/** `handleAll` decides anew what to save and when, so it can hide a mistake in `handle`. */
const oneByOne: Code = {
  ...inBatches,
  handleAll: (before, inputs) => {
    let replica = before
    const outputs: Output<WaitingClient>[] = []
    for (const input of inputs) {
      const handled = handle(addresses, replica, input)
      replica = handled.replica
      outputs.push(...handled.outputs)
    }
    return { replica, outputs }
  },
}

describe("the journal, the engine and handle", () => testPowerFailures(oneByOne))
describe("the journal, the engine and handleAll", () => testPowerFailures(inBatches))
