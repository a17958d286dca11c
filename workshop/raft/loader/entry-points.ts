/**
 * Lists the modules that `loader.ts` can load. They are bundled and not imported, because each bundle chooses whose
 * projects it runs, and because a kit has those in `tests/` and `solutions/` only in sealed form.
 */
import type { Project as TrafficLight } from "../../../projects/02-traffic-light/contract.ts"
import type { Project as Testing, Raft, RaftUnderTest } from "../../../projects/08-testing/contract.ts"
import type { Project as Simulation } from "../../../projects/09-simulation/contract.ts"
import type { Hunting } from "../../../projects/09-simulation/given/hunt.ts"
import type { Project as System } from "../../../projects/10-the-system/contract.ts"
import {
  fullStage,
  kvServerStage,
  planningStage,
  simulationStage,
  stagesOfWholeRaft,
  systemStage,
  testingStage,
  trafficLightStage,
  type Stage,
} from "../../course/stages.ts"
import type { ResultShapes, RuleChecker } from "../invariants/rule-checker.ts"
import type { Secrets } from "./secrets.ts"
import type { Ticket, TicketName } from "./ticket.ts"
import type { ReferenceTesting } from "../invariants/with-invariants.ts"

/**
 * The import name of project 6. The simulator replies to clients with that project's `serve`, which must come from the
 * Raft under test. So this import is not bundled, but supplied when the simulator is loaded.
 */
export const simulatedProject = "#06-consensus"

interface EntryPoint {
  /** Relative to the root. */
  readonly file: string
  /** The projects included in the entry point. */
  readonly stages: readonly Stage[]
  /** Modules that are passed in when the code is evaluated. */
  readonly external?: string[]
}

export const allEntries = [
  "raft",
  "full",
  "forgetful",
  "testing",
  "fuzzer",
  "simulation",
  "hunt",
  "rules",
  "shapes",
  "tickets",
  "ticketA",
  "crossing",
  "client",
  "replica",
  "replication",
  "secrets",
] as const

export type EntryName = (typeof allEntries)[number]

export const entriesFolder = "workshop/raft/loader/entries"

export const entries: Readonly<Record<EntryName, EntryPoint>> = {
  raft: { file: `${entriesFolder}/raft.ts`, stages: stagesOfWholeRaft },
  full: { file: "projects/11-the-rest-of-raft/given/internal/as-raft.ts", stages: [...stagesOfWholeRaft, fullStage] },
  forgetful: { file: `${entriesFolder}/forgetful.ts`, stages: stagesOfWholeRaft },
  testing: { file: `${entriesFolder}/testing.ts`, stages: [...stagesOfWholeRaft, testingStage] },
  fuzzer: { file: "solutions/tools/fuzzer/index.ts", stages: [...stagesOfWholeRaft, testingStage] },
  simulation: {
    file: `${entriesFolder}/simulation.ts`,
    stages: [...stagesOfWholeRaft, testingStage, simulationStage],
    external: [simulatedProject],
  },
  hunt: {
    file: "solutions/tools/hunt/index.ts",
    stages: [...stagesOfWholeRaft, testingStage, simulationStage],
    external: [simulatedProject],
  },
  rules: { file: "tests/support/raft/broken-rules.ts", stages: [] },
  shapes: { file: "tests/support/raft/contract-shapes.ts", stages: [] },
  tickets: { file: "tests/09-simulation/support/tickets.ts", stages: [] },
  ticketA: { file: "tests/09-simulation/support/ticket-a.ts", stages: stagesOfWholeRaft },
  crossing: { file: `${entriesFolder}/crossing.ts`, stages: [kvServerStage, trafficLightStage] },
  client: { file: `${entriesFolder}/client.ts`, stages: [planningStage, systemStage] },
  replica: { file: `${entriesFolder}/replica.ts`, stages: [kvServerStage, ...stagesOfWholeRaft, systemStage] },
  replication: { file: `${entriesFolder}/replication.ts`, stages: stagesOfWholeRaft.filter(({ n }) => n <= 5) },
  secrets: { file: "tests/support/tickets/index.ts", stages: [] },
}

/** What the tools rely on. The compiler compares each file with its type here, in `entry-points.test.ts`. */
export interface ExportsByEntry {
  readonly raft: RaftUnderTest
  readonly full: Raft
  readonly forgetful: Raft
  readonly testing: Testing
  readonly fuzzer: ReferenceTesting
  readonly simulation: Simulation
  readonly hunt: Hunting
  readonly rules: RuleChecker
  readonly shapes: ResultShapes
  readonly tickets: { readonly tickets: Readonly<Record<TicketName, Ticket>> }
  readonly ticketA: Raft
  readonly crossing: Omit<TrafficLight, "startController">
  readonly client: Pick<System, "connectCluster">
  readonly replica: Pick<Raft, "initialNode"> & Pick<System, "handle" | "startReplica">
  readonly replication: Pick<Raft, "initialNode"> & Pick<RaftUnderTest["replication"], "lead" | "step">
  readonly secrets: Secrets
}
