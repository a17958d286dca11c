import { reference } from "../../run/code-source.ts"
import { raftText } from "../lab/changed-rafts.ts"
import { linkHunting, linkRaft, linkTickets, raftIn } from "../link/link.ts"
import type { Contest, TicketName } from "./trial.ts"

/** A ticket, its Raft, and our simulator. None of it depends on the learner's code, so a seed means the same for everybody. */
export async function loadTicket(name: TicketName): Promise<Omit<Contest, "nemesis"> & { readonly name: TicketName }> {
  const ticket = (await linkTickets()).tickets[name]
  const hunting = await linkHunting(await linkRaft(reference))
  return { name, ticket, hunting, raft: raftIn(await raftText(ticket.bug)) }
}
