/** The command `workshop hunt`, which has the tickets that end projects 7, 8 and 10, and the three of project 9. */
import { requireSuites } from "../../../../course/sealed/kit-info.ts"
import { UsageError } from "../../../../lib/usage-error.ts"
import { formatProgramChoice } from "../../../../raft/program/index.ts"
import { huntWithNemesis, type HuntOptions } from "../hunt.ts"
import { huntFiveRafts } from "./five-rafts.ts"
import type { TicketOptions } from "./report.ts"
import { huntTheirRaft } from "./their-raft.ts"
import { huntWriteCost } from "./write-cost.ts"

const byProject = new Map([
  ["7", huntTheirRaft],
  ["8", huntFiveRafts],
  ["10", huntWriteCost],
])

export async function hunt(ticket: string, options: HuntOptions & TicketOptions): Promise<boolean> {
  if (options.servers !== undefined && ticket !== "8") throw new UsageError("--servers is only for project 8's ticket")

  const huntFinalTicket = byProject.get(ticket)
  if (!huntFinalTicket) return await huntWithNemesis(ticket, options)

  const { subject, on, bug, seed } = options
  if ((subject ?? on ?? bug ?? seed) !== undefined || formatProgramChoice(options) !== "") {
    throw new UsageError(`project ${ticket}'s ticket chooses its own Rafts and seeds. Run: npx workshop hunt ${ticket}`)
  }

  requireSuites()
  return await huntFinalTicket(options)
}
