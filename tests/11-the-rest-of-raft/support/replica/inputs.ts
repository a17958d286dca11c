/** Completes and formats the inputs of project 11's replica. `../inputs.ts` builds them. */
import type { FullInput, FullMessage, FullNode } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { formatClientInput, type Incoming } from "../../../support/inputs.ts"
import { formatFullEvent } from "../format.ts"
import { withRefusedIndex, type Receiver } from "../inputs.ts"

interface ReceivingReplica {
  readonly node: FullNode
  readonly sent: readonly FullMessage[]
}

export type TestInput = FullInput<string> | Incoming<FullMessage, Omit<Receiver, "machines">>

export function formatInput(input: TestInput): string {
  if ("addressedTo" in input) return input.describe()
  return "client" in input ? formatClientInput(input) : formatFullEvent(input)
}

export const formatBatch = (inputs: readonly TestInput[]): string => inputs.map(formatInput).join(" and ")

/** Fills in the fields of a message that depend on its receiver. */
export function completeInput(input: TestInput, { node, sent }: ReceivingReplica): FullInput<string> {
  if (!("addressedTo" in input)) return input

  const receiver = {
    node,
    // Few messages need the rounds, and finding them takes long in a test of many steps.
    get rounds() {
      return new Set(sent.filter((message) => message.type === "Confirm").map(({ round }) => round))
    },
  }
  return withRefusedIndex(input.addressedTo(receiver), node)
}
