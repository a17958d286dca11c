/**
 * Tests the TLA+ and Quint specifications in `docs/tla`. `examples.e2e.test.ts` also compares the reference crossing
 * with its specification, as shown on the TLA+ page.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import type { CrossingEvent } from "../../../projects/02-traffic-light/contract.ts"
import { initial, lights, step, type CrossingState } from "../../../solutions/02-traffic-light/crossing.ts"
import { courseRoot } from "../../lib/roots.ts"
import { findDifference } from "../../../docs/tla/find-difference.ts"
import { applyEdits, type Edit } from "../../test-runner/suite/mutants.ts"
import { makeFolder } from "../helpers/folder.ts"
import { runExample } from "./examples.ts"

const read = (file: string): string => readFileSync(join(courseRoot, "docs/tla", file), "utf8")

/** Runs the first `quint run` that a page shows, on a changed copy of its specification. */
async function runChanged(page: string, edits: readonly Edit[], moreInvariants = ""): Promise<string> {
  const [, file = "", options = ""] = /npx quint run docs\/tla\/(\S+) (.*)/.exec(page) ?? []
  const folder = makeFolder({ [file]: applyEdits(read(file), edits, file) })

  const { printed } = await runExample(`npx quint run "${join(folder, file)}" ${options} ${moreInvariants}`, courseRoot)
  return printed
}

test.for([
  { find: '.set(Moving, "red")', replace: "", broken: "Safe" },
  { find: "a.exclude(Set(Other(Moving)))", replace: "a", broken: "Served" },
  { find: 'if (light.get(d) == "green") asked else', replace: "", broken: "Served" },
])("the page's change to $find in the traffic light breaks $broken", async ({ broken, ...change }) => {
  const page = read("README.md")
  expect(page).toContain(change.find)

  const [served = ""] = /^val Served = .*/m.exec(page) ?? []
  const addServed = { find: "val OneMoves", replace: `${served}\nval OneMoves` }
  const printed = await runChanged(page, [change, addServed], "Served")

  expect(printed.match(/(?<=❌ )\w+/g)).toEqual([broken])
})

test.for([
  { find: "Set(Nobody, r.from).contains(votedFor.get(i)),", verdict: "❌ ElectionSafety" },
  { find: "TermAt(log.get(i), n) == currentTerm.get(i),", verdict: "No violation found" },
])("without $find in Raft, the page's command says $verdict", async ({ find, verdict }) => {
  const page = read("raft.md")
  expect(page).toContain(find)

  expect(await runChanged(page, [{ find, replace: "" }])).toContain(verdict)
})

test("the first difference between a crossing and its specification is reported", () => {
  const ticks = (count: number): readonly CrossingEvent[] => Array.from({ length: count }, () => ({ type: "tick" }))
  const events: readonly CrossingEvent[] = [...ticks(15), { type: "button", direction: "NS" }, ...ticks(1)]

  let state = initial
  const run = events.map((event) => {
    state = step(state, event).state
    return { event, lights: lights(state) }
  })
  expect(findDifference(run, { initial, lights, step })).toBeUndefined()

  const ignoreButtons = (before: CrossingState, event: CrossingEvent) =>
    event.type === "button" ? { state: before, effects: [] } : step(before, event)
  expect(findDifference(run, { initial, lights, step: ignoreButtons })?.text.split("\n")).toEqual([
    "The lights differ after 15 ticks, the NS button:",
    "  the specification  NS red, EW yellow",
    "  the crossing       NS red, EW green",
  ])
})

const unchanged = ["Server", "Candidate", "Log", "Leader", "Ghost"].map((variables) => `Unchanged${variables}`)

test.each([
  { name: "TrafficLight", onlyQuint: ["init", "step"], onlyTla: ["vars", "Spec"] },
  {
    name: "Raft",
    // The last three are constants in TLA+.
    onlyQuint: ["init", "step", "Work", "Never", ...unchanged, "Servers", "Commands", "Nobody"],
    onlyTla: [
      "vars",
      "serverVars",
      "candidateVars",
      "logVars",
      "leaderVars",
      "ghostVars",
      "Spec",
      "Bounded",
      "Symmetry",
    ],
  },
])("$name: TLA+ and Quint have the same definitions, in the same order", ({ name, onlyQuint, onlyTla }) => {
  function definitions(file: string, pattern: RegExp, except: readonly string[]) {
    const names = [...read(file).matchAll(pattern)].map(([, defined = ""]) => defined)
    return names.filter((defined) => !except.includes(defined))
  }

  const quint = definitions(`${name}.qnt`, /^ {2}(?:pure )?(?:val|def|action|temporal) (\w+)/gm, onlyQuint)
  const tla = definitions(`${name}.tla`, /^(\w+)(?:\([^)]*\))? ==/gm, onlyTla)

  expect(quint).toEqual(tla)
  expect(quint).toContain("Next")
})
