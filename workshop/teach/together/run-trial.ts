/** Runs `trial.ts` in a sandbox, and reads its verdict. */
import { once } from "node:events"
import { dirname } from "node:path"
import * as z from "zod"
import { withCleanUp } from "../../lib/clean-up.ts"
import { oneLine } from "../../lib/text/style.ts"
import { maxReportLength, parseReport, reportReader } from "../../test-runner/process/report-stream.ts"
import { findBubblewrap } from "../../test-runner/sandbox/find-bubblewrap.ts"
import { SandboxedProcess } from "../../test-runner/sandbox/sandboxed-process.ts"
import { printable } from "../grade/run/test-records.ts"
import type { ClusterTrial, TrialVerdict } from "./trial.ts"

export interface TrialLimits {
  readonly schedules: number
  /** How long the students' code may take. It is measured by the clock, since code that waits uses no CPU time. */
  readonly seconds: number
}

export type TrialResult = TrialVerdict | "crashes or does not finish"

/** The limits that the system enforces: CPU time in seconds, memory in MiB. */
const sandboxLimits = { seconds: 60, memory: 1024 }

/** A text that the instructor's terminal will show, and that a submission may have written. */
const line = z.string().transform((text) => oneLine(printable(text)))
const verdictReport = z.object({
  verdict: z.discriminatedUnion("kind", [
    z.object({ kind: z.literal("violation"), property: line, what: line, trace: z.string() }),
    z.object({ kind: z.literal("no violation"), schedules: z.int(), never: z.array(z.string()) }),
  ]),
})

/**
 * @param program  the bundle of `trial.ts`
 * @param modules  the cluster's servers, each in a folder of its own. The sandbox gets no other student's
 * @throws if the program fails before it has loaded any student's code
 */
export async function runTrial(
  program: string,
  modules: ClusterTrial["modules"],
  { schedules, seconds }: TrialLimits,
): Promise<TrialResult> {
  const { bubblewrap } = await findBubblewrap()
  const readable = modules.filter((module) => module !== null).map((module) => dirname(module))
  const args = [JSON.stringify({ modules, schedules } satisfies ClusterTrial)]

  return await withCleanUp(async (after) => {
    const sandboxed = new SandboxedProcess({ bubblewrap, readable, ...sandboxLimits }, program, { args })
    after(() => sandboxed.end())

    const report = parseReport(verdictReport, await readLastReport(sandboxed, seconds))
    return report ? report.verdict : "crashes or does not finish"
  })
}

/** Waits until the process has exited, or its time is up. The time counts from its first report. */
async function readLastReport(sandboxed: SandboxedProcess, seconds: number): Promise<string> {
  const { child } = sandboxed
  let lastReport: string | undefined
  let timer: NodeJS.Timeout | undefined
  let startupErrors = ""

  function onReport(json: string): void {
    lastReport = json
    timer ??= setTimeout(() => sandboxed.end(), 1000 * seconds)
  }

  const read = reportReader(() => undefined, onReport, maxReportLength.sandboxed)
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    const isWithinLimit = read(text)
    if (!isWithinLimit) sandboxed.end()
  })
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    if (lastReport === undefined) startupErrors += text
  })

  await once(child, "close")
  clearTimeout(timer)

  if (lastReport === undefined) throw new Error(`the fuzzer does not start in the sandbox: ${startupErrors}`)
  return lastReport
}
