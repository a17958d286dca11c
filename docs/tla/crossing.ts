/**
 * Compares your crossing (project 2's traffic lights) with its formal specification. Quint generates random runs of
 * `docs/tla/TrafficLight.qnt`. Given the same events, the crossing must show the same lights. To run it:
 * `npx workshop run docs/tla/crossing.ts`. With `--subject reference`, it checks the reference solution.
 */
import { execFileSync } from "node:child_process"
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as z from "zod"
import { initial, lights, step } from "#02-traffic-light"
import { packageFile } from "../../workshop/lib/package-file.ts"
import { workRoot } from "../../workshop/lib/roots.ts"
import { findDifference, type SpecStep } from "./find-difference.ts"
import { messageOf } from "../../workshop/lib/text/style.ts"

const quint = packageFile("@informalsystems/quint/dist/src/cli.js")

const direction = z.enum(["NS", "EW"])
const colour = z.enum(["green", "yellow", "red"])

/** A run in the Informal Trace Format, as written by `quint run --mbt`. In a `Press`, `d` is the direction. */
const trace = z.object({
  states: z.array(
    z.object({
      light: z.object({ "#map": z.array(z.tuple([direction, colour])) }),
      "mbt::nondetPicks": z.object({
        d: z.union([z.object({ tag: z.literal("None") }), z.object({ tag: z.literal("Some"), value: direction })]),
      }),
    }),
  ),
})

function readRun(path: string): readonly SpecStep[] {
  const { states } = trace.parse(JSON.parse(readFileSync(path, "utf8")))
  return states.slice(1).map(({ light, "mbt::nondetPicks": { d } }) => ({
    event: d.tag === "None" ? { type: "tick" } : { type: "button", direction: d.value },
    lights: z.record(direction, colour).parse(Object.fromEntries(light["#map"])),
  }))
}

/** Generates random runs. They change only when the specification does. */
function randomRuns(): readonly (readonly SpecStep[])[] {
  const folder = mkdtempSync(join(tmpdir(), "crossing-"))
  try {
    const size = ["--n-traces=50", "--max-samples=50", "--max-steps=150", "--seed=1"]
    const output = ["--mbt", `--out-itf=${join(folder, "{seq}.json")}`, "--verbosity=0"]
    const args = ["run", "docs/tla/TrafficLight.qnt", "--backend=typescript", ...size, ...output]
    execFileSync(process.execPath, [quint, ...args], { cwd: workRoot, stdio: "inherit" })
    return readdirSync(folder).map((file) => readRun(join(folder, file)))
  } finally {
    rmSync(folder, { recursive: true })
  }
}

try {
  const runs = randomRuns()
  const differences = runs.flatMap((run) => findDifference(run, { initial, lights, step }) ?? [])
  const [earliest] = differences.toSorted((a, b) => a.events - b.events)

  console.log(
    earliest?.text ??
      `The lights are the same after each of ${runs.flat().length} events, in ${runs.length} random runs.`,
  )
  process.exitCode = earliest ? 1 : 0
} catch (error) {
  console.error(messageOf(error)) // for example, a function that is not written yet
  process.exitCode = 1
}
