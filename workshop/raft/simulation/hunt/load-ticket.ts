/** Loads what is needed to run a nemesis against one of project 9's tickets (its bug reports). */
import { memoize } from "../../../lib/memoize.ts"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"
import { raftText } from "../../loader/changed-rafts.ts"
import { loadHunting, loadRaft, loadTickets, raftFromBundle } from "../../loader/loader.ts"
import type { TicketName } from "../../loader/ticket.ts"
import type { HuntSetup } from "./judge-ticket.ts"

/** Loads the tickets and the simulator once. With one shared copy, V8 has to optimize the simulator only once. */
const loadShared = memoize(async () => {
  const { tickets } = await loadTickets()
  const hunting = await loadHunting(await loadRaft(referenceSource))
  return { tickets, hunting }
})

/**
 * A ticket, its Raft, and the reference simulator. None of it depends on the student's code, so a seed means the same
 * for everybody.
 */
export async function loadTicket(
  name: TicketName,
): Promise<Omit<HuntSetup, "nemesis"> & { readonly name: TicketName }> {
  const { tickets, hunting } = await loadShared(undefined)
  const ticket = tickets[name]
  const raft = raftFromBundle(await raftText(ticket.bug))
  return { name, ticket, hunting, raft }
}
