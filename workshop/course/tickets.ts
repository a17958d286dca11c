/** The tickets with which three projects end. They stand outside the suites, and earn no points. */
import { electionStage, systemStage, testingStage, type Stage } from "./stages.ts"

export interface FinalTicket {
  readonly stage: Stage
  /** What the student does, as the end of a sentence. */
  readonly task: string
  /** Its name among the wins that are saved. */
  readonly id: string
}

const ticket = (stage: Stage, task: string): FinalTicket => ({ stage, task, id: `ticket-${stage.n}` })

export const theirRaftTicket = ticket(electionStage, "debug somebody else's Raft")
export const fiveRaftsTicket = ticket(testingStage, "find out which of five Rafts are broken")
export const writeCostTicket = ticket(systemStage, "find out why a database is slow")

export const finalTickets = [theirRaftTicket, fiveRaftsTicket, writeCostTicket]
