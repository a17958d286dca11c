/** Has the compiler check each entry point against the type that the loader gives to its bundle. */
import { expect, test } from "vitest"
import { allEntries, entries, type EntryName, type ExportsByEntry } from "../../../raft/loader/entry-points.ts"

/**
 * Project 11's Raft takes only the nodes that it has made itself, which have more fields. The tools never give it any
 * other, but the type `Raft` cannot say so.
 */
type Checked = Omit<ExportsByEntry, "full"> & { readonly full: Record<keyof ExportsByEntry["full"], unknown> }

const imports: { readonly [E in EntryName]: () => Promise<Checked[E]> } = {
  raft: () => import("../../../../workshop/raft/loader/entries/raft.ts"),
  forgetful: () => import("../../../../workshop/raft/loader/entries/forgetful.ts"),
  testing: () => import("../../../../workshop/raft/loader/entries/testing.ts"),
  simulation: () => import("../../../../workshop/raft/loader/entries/simulation.ts"),
  fuzzer: () => import("../../../../solutions/tools/fuzzer/index.ts"),
  hunt: () => import("../../../../solutions/tools/hunt/index.ts"),
  crossing: () => import("../../../../workshop/raft/loader/entries/crossing.ts"),
  client: () => import("../../../../workshop/raft/loader/entries/client.ts"),
  replica: () => import("../../../../workshop/raft/loader/entries/replica.ts"),
  replication: () => import("../../../../workshop/raft/loader/entries/replication.ts"),
  secrets: () => import("../../../../tests/support/tickets/index.ts"),
  full: () => import("../../../../projects/11-the-rest-of-raft/given/internal/as-raft.ts"),
  rules: () => import("../../../../tests/support/raft/broken-rules.ts"),
  shapes: () => import("../../../../tests/support/raft/contract-shapes.ts"),
  tickets: () => import("../../../../tests/09-simulation/support/tickets.ts"),
  ticketA: () => import("../../../../tests/09-simulation/support/ticket-a.ts"),
}

// The functions are not called, because in Node, `#NN-name` would load the student's work.
test.each(allEntries)("the loader bundles the file that is checked here as %s", (name) => {
  expect(String(imports[name])).toContain(entries[name].file)
})

test("a kit asks for project 8 before it bundles the simulator, which imports it", () => {
  for (const { stages } of [entries.simulation, entries.hunt]) expect(stages.map(({ n }) => n)).toContain(8)
})
