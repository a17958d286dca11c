import { assertEqual, show } from "#suite"
import type { Request } from "../../../../projects/10-the-system/contract.ts"
import { Machine } from "../project.ts"

/** Applies these requests to a new machine, and fails unless each one adds 1 to `applied`. */
export function assertEachCounted(requests: readonly Request[]): void {
  const machine = new Machine()
  for (const [i, request] of requests.entries()) {
    machine.apply(request)
    const scenario = `after ${i + 1} requests, ending with ${show(request)}: \`applied\``
    assertEqual(machine.state.applied, i + 1, scenario)
  }
}
