import { memoize } from "../../../lib/memoize.ts"
import { referenceSource } from "../../../run/code-source.ts"
import { raftText } from "../../link/changed-rafts.ts"
import { linkHunting, linkRaft, linkTickets, raftIn } from "../../link/link.ts"
import type { TicketName } from "../../link/ticket.ts"
import type { Contest } from "./trial.ts"

/** All tickets share one copy of the simulator, which then has to be optimized only once. */
const loadShared = memoize(async () => {
  const { tickets } = await linkTickets()
  const hunting = await linkHunting(await linkRaft(referenceSource))
  return { tickets, hunting }
})

/**
 * A ticket, its Raft, and our simulator. None of it depends on the student's code, so a seed means the same for
 * everybody.
 */
export async function loadTicket(name: TicketName): Promise<Omit<Contest, "nemesis"> & { readonly name: TicketName }> {
  const { tickets, hunting } = await loadShared(undefined)
  const ticket = tickets[name]
  const raft = raftIn(await raftText(ticket.bug))
  return { name, ticket, hunting, raft }
}
