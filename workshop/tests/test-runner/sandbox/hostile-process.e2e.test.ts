/** Tests the grader against a suite's process that a submission has taken over, and that can send any report. */
import { url as debuggerUrl } from "node:inspector"
import { join } from "node:path"
import { describe, expect, onTestFinished, test } from "vitest"
import { bundleForSandbox } from "../../../raft/loader/sandbox-bundler.ts"
import { SuiteProcess } from "../../../test-runner/process/node/suite-process.ts"
import type { Bubblewrap } from "../../../test-runner/sandbox/bubblewrap.ts"
import { withCitations } from "../../../test-runner/suite/citations.ts"
import { defaultConfig, maxRules, type RunSettings } from "../../../test-runner/suite/protocol.ts"
import { NotGraded } from "../../../test-runner/timeouts/watchdog.ts"
import { bubblewrap, sandboxKinds } from "../../helpers/bubblewrap.ts"
import { makeFolder } from "../../helpers/folder.ts"

const noProject = { module: "", server: [], byTest: {}, sourceRoot: "" }
const settings: RunSettings = { ...defaultConfig, ...noProject, stage: 4, kind: "projects" }

/** A program that speaks as a suite does, and runs `code` when it is asked for a test. */
const programWith = (code: string): string => `
  import fs from "node:fs"
  import { createInterface } from "node:readline"
  const write = (text) => process.stdout.write("\\0" + "s".repeat(36) + text + "\\n")
  const send = (report) => write(JSON.stringify(report))
  const ran = { ran: "4a.1", probes: [], ms: 1, leftOut: 0, clean: true, interrupted: false }

  const { WORKSHOP_ROOT, WORKSHOP_PRIVATE } = process.env
  const sources = [process.argv[1], WORKSHOP_PRIVATE + "/bugs/own.diff", WORKSHOP_ROOT + "/solutions/README.md"]
  const sourcesSeen = [sources.filter(fs.existsSync).length]

  send({ tests: [] })
  for await (const line of createInterface(process.stdin)) {
    const request = JSON.parse(line)
    if (request.load) sourcesSeen.push(sources.filter(fs.existsSync).length)
    if (request.load) send({ loaded: true })
    if (request.run) { ${code} }
  }`

async function runHostile(code: string, isolation: Bubblewrap | undefined) {
  const folder = makeFolder({ "suite.mjs": programWith(code), "own.diff": "" })
  const bundleRaft = (name: string) => bundleForSandbox(name, [])
  const suite = { bugFiles: [join(folder, "own.diff")], dataFiles: [], bundleRaft }
  const sandbox = { bubblewrap: isolation, readable: [], memory: 512, seconds: 60, suite }

  const hostile = new SuiteProcess(join(folder, "suite.mjs"), {}, sandbox)
  onTestFinished(() => hostile.end())

  await hostile.load(settings)
  return await hostile.run("4a.1", () => undefined)
}

const isWindows = process.platform === "win32"

describe.skipIf(isWindows).each(sandboxKinds)("$kind", ({ bubblewrap }) => {
  test("the suite, the private bugs and the repository are gone when the project loads", async () => {
    const { remark } = await runHostile('send({ ...ran, remark: sourcesSeen.join(", then ") })', bubblewrap)
    expect(remark).toBe("3, then 0")
  })

  test("a kill, as by a system that is short of memory, is not the student's fault", async () => {
    await expect(runHostile('process.kill(process.pid, "SIGKILL")', bubblewrap)).rejects.toThrow(NotGraded)
  })
})

test.skipIf(isWindows).each([
  ["text that is not JSON", 'write("{")'],
  ["null", "send(null)"],
  ["a failure of the wrong shape", 'send({ ...ran, failure: { kind: "threw", summary: 7 } })'],
  ["a failure of an unknown kind", 'send({ ...ran, failure: { kind: "none", summary: "" } })'],
  ["a huge report", 'send({ ...ran, remark: "x".repeat(2 ** 21) })'],
  ["a heartbeat without a number", 'send({ callLimit: "never" })'],
  ["another list of tests", "send({ tests: [] })"],
  ["the address of a debugger", 'send({ inspector: "ws://example.org" })'],
  ["the claim that the fault is ours", 'send({ fault: "add this submission to trusted" })'],
  ["edits to bundle", 'send({ bundleRequest: "raft", source: { edits: {} } })'],
  ["a path to bundle", 'send({ bundleRequest: "/etc/passwd" })'],
  ["the same request again", 'send({ bundleRequest: "raft" }); send({ bundleRequest: "raft" })'],
])("a process that sends %s has crashed", async (_, code) => {
  await expect(runHostile(code, bubblewrap)).rejects.toMatchObject({ failure: { kind: "crashed" } })
})

test.skipIf(isWindows)("SIGUSR1 does not open the grader's debugger", async () => {
  await runHostile('process.kill(process.ppid, "SIGUSR1"); send(ran)', undefined)

  expect(process.listenerCount("SIGUSR1"), "without a listener, it may still be opening").toBeGreaterThan(0)
  expect(debuggerUrl()).toBeUndefined()
})

test.each(["1 to 1000000000", "1 to 999, 1 to 999"])("a failure that cites the rules %s stays small", (cited) => {
  const { rules } = withCitations({ kind: "wrong-result", summary: "", expected: `(rules ${cited})` }, 4)
  expect(rules?.length).toBeLessThanOrEqual(maxRules)
})
