/**
 * Tests the TLA+ and Quint specifications in `docs/tla`. `examples.e2e.test.ts` also compares the reference crossing
 * with its specification, as shown on the TLA+ page.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import type { CrossingEvent } from "../../../projects/02-traffic-light/contract.ts"
import { initial, lights, step, type CrossingState } from "../../../solutions/02-traffic-light/crossing.ts"
import { root } from "../../lib/root.ts"
import { findDifference } from "../../../docs/tla/find-difference.ts"
import { applyEdits } from "../../test-runner/suite/mutants.ts"
import { makeFolder } from "../helpers/folder.ts"
import { runExample } from "./examples.ts"

const read = (file: string): string => readFileSync(join(root, "docs/tla", file), "utf8")

const page = read("README.md")

test.for([
  { find: '.set(Moving, "red")', replace: "", verdict: "❌ Safe" },
  { find: "a.exclude(Set(Other(Moving)))", replace: "a", verdict: "No violation found" },
  { find: 'if (light.get(d) == "green") asked else', replace: "", verdict: "No violation found" },
])("after the page's change to $find, its command says $verdict", async ({ verdict, ...edit }) => {
  expect(page).toContain(`\`${edit.find}\``)
  const changed = applyEdits(read("TrafficLight.qnt"), [edit], "TrafficLight.qnt")
  const folder = makeFolder({ "TrafficLight.qnt": changed })

  const [command = ""] = /npx quint run .*/.exec(page) ?? []
  const onChangedFile = command.replace("docs/tla/TrafficLight.qnt", `"${join(folder, "TrafficLight.qnt")}"`)
  const { printed } = await runExample(onChangedFile, root)

  expect(printed).toContain(verdict)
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
