/** Starts project 10's replica for a test. `tests/support/replica/driver.ts` has the methods that a test calls. */
import type { Message, RaftNode } from "../../../../projects/03-planning/contract.ts"
import type { Handled, Input, Output, Replica } from "../../../../projects/10-the-system/contract.ts"
import { candidate, leader, server } from "../../../support/raft/build.ts"
import { formatEvent } from "../../../support/raft/format.ts"
import { ReplicaDriver } from "../../../support/replica/driver.ts"
import { formatClientInput, type Incoming } from "../../../support/inputs.ts"
import { requireOnlyFields } from "#suite"
import { addresses } from "../../../support/store/requests.ts"
import { project } from "../project.ts"

export type TestInput = Input<string> | Incoming<Message>

/** Fills in the fields of a message that depend on its receiver. */
export function completeInput(input: TestInput, receiver: Replica<string>): Input<string> {
  return "addressedTo" in input ? input.addressedTo(receiver) : input
}

export class TestReplica extends ReplicaDriver<Replica<string>, TestInput, Output<string>> {
  protected callProject(given: readonly TestInput[]): Handled<string> {
    const inputs = given.map((input) => completeInput(input, this.replica))
    const [first] = inputs
    return first && inputs.length === 1
      ? project.handle(addresses, this.replica, first)
      : project.handleAll(addresses, this.replica, inputs)
  }

  protected formatInput(input: TestInput): string {
    if ("addressedTo" in input) return input.describe()
    return "client" in input ? formatClientInput(input) : formatEvent(input)
  }
}

// Unless `fields` says otherwise, the server is n1, the voters are n1, n2 and n3, and the log is empty.
export const startLeader = (fields: Partial<RaftNode> = {}): TestReplica => start(leader, fields)
export const startFollower = (fields: Partial<RaftNode> = {}): TestReplica => start(server, fields)
export const startCandidate = (fields: Partial<RaftNode> = {}): TestReplica => start(candidate, fields)

function start(buildNode: typeof server, fields: Partial<RaftNode>): TestReplica {
  requireOnlyFields(fields, Object.keys(server("n1")))
  return new TestReplica(project.startReplica<string>(buildNode(fields.id ?? "n1", fields)))
}
