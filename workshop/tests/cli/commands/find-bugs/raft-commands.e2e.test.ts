/**
 * Tests `search`, `exhaust` and `simulate`, on planted bugs and on a student's Raft. `screens.e2e.test.ts` has their
 * wording.
 */
import { createHash } from "node:crypto"
import { join } from "node:path"
import { expect, onTestFinished, test, vi } from "vitest"
import type { Raft } from "../../../../../projects/08-testing/contract.ts"
import { loadRaft, loadTesting } from "../../../../raft/loader/loader.ts"
import { findScene } from "../../../../raft/scenes/saved-scenes.ts"
import { referenceSource } from "../../../../test-runner/compile/code-source.ts"
import { LightClone } from "../../../helpers/clone.ts"
import { exitCodes, expectFailure, expectSuccess, runInProcess } from "../../../helpers/run-here.ts"
import { lineNumberOf, replaced } from "../../../helpers/text.ts"

/** Options for simulations that are short but still long enough to be useful. */
const short = "--faults many --until-failure --seconds 5"

const clone = new LightClone()
const election = "projects/07-leader-election/index.ts"
const stepDeclaration = /^export const step\b.*$/m

/** Gives the clone a student's project 7, with one edit. */
function writeElection(find: string | RegExp, replacement: string): void {
  clone.copyStudentWork("07-leader-election")
  clone.edit(election, find, replacement)
}

/** Returns the arguments of the printed command that reproduces a failure. */
function reproducingCommand(out: string): readonly string[] {
  const command = out.match(/(?<=npx workshop )(search|simulate) .*/g)?.at(-1) ?? expect.fail(`no command in ${out}`)
  return command.split(" ")
}

/** The numbered actions of a counterexample, and the rows of its tables. */
const traceIn = (out: string): readonly string[] =>
  out.match(/^ *(\d+\. |n\d \|).*/gm) ?? expect.fail(`no trace in ${out}`)

const hashIn = (out: string): string => /\b[\da-f]{64}\b/.exec(out)?.[0] ?? expect.fail(`no hash in ${out}`)

test("search finds and shrinks Figure 8, and prints a command that reproduces it", async () => {
  const lab = "npx workshop lab leader-completeness --on reference"
  const found = await expectFailure("search --bug commit-old-term --on reference", lab)
  expect(findScene("leader-completeness").actions.length).toBeLessThan(30)

  const command = reproducingCommand(found)
  expect(command.join(" ")).toMatch(/^search .* --bug commit-old-term --on reference$/)

  const repeated = await runInProcess(...command, "--schedules", "1")
  expect(traceIn(repeated.out)).toEqual(traceIn(found))
})

test.each([
  ["search --servers 3 --seed 30 --schedules 100 --bug lone-ignores-old-voters", /\bmembers\b/],
  ["simulate --until-failure --seed 9000001 --faults nemesis --bug vote-packed-number", /\b1030\b/],
])("%s finds a bug that needs an edge-case cluster, and describes that cluster", async (command, description) => {
  const first = await runInProcess(...command.split(" "))
  const second = await runInProcess(...reproducingCommand(first.out))

  for (const { code, out } of [first, second]) {
    expect(code).toBe(1)
    expect(out.slice(out.lastIndexOf("\n!"))).toMatch(description)
    expect(out).not.toContain("npx workshop lab")
    expect(out).not.toMatch(/\|.{150}/)
  }
})

test("a correct Raft passes in edge-case clusters", async () => {
  await expectSuccess("search --subject reference --seed 9000001 --schedules 200", "200 schedules")
  await expectSuccess(
    "simulate --subject reference --until-failure --faults nemesis --seed 9000001 --seeds 50",
    /\b50\b/,
  )
})

test("a search that names no size finds the bugs that need four or five servers", async () => {
  await expectFailure("search --schedules 200 --bug elect-half", /in a cluster of 4.* --servers 4/)
  await expectFailure("search --schedules 200 --bug count-dup-votes", /in a cluster of 5.* --servers 5/)
})

test.each([
  ["search --schedules 20 --subject reference", "--schedules 200"],
  ["search --schedules 1 --keep-going --subject reference", "--schedules 200"],
  ["simulate --until-failure --seeds 4 --subject reference", "--seeds 50"],
  ["search --seed 1 --schedules 1 --bug vote-strict", "no leader was ever elected"],
  ["simulate --seconds 1 --subject reference", "no entry was ever committed"],
  ["exhaust --servers 2 --entries 0 --subject reference", "no entry was ever committed"],
])("%s has tested too little: it fails, prints no ✔, and says `%s`", async (command, explanation) => {
  const out = await expectFailure(command, new RegExp(`Too little was tested:.* ${explanation}`))
  expect(out).not.toContain("✔")
})

test("a broken invariant's counterexample does not wait for the end of the search", async () => {
  const inOrder = /no safety violation in 301 schedules.* 1\. n\d .* The search goes on.* 320 schedules/
  await expectFailure("search --servers 3 --schedules 320 --bug rep-repeated-command", inOrder)
})

test("the first step that violates an invariant is reported, even if no Figure 3 property is violated", async () => {
  await expectFailure("search --bug vote-twice", /Election Safety: .* One vote per term: /)

  const commands = [
    "search --schedules 20",
    "exhaust --servers 2 --terms 1 --entries 2 --messages 2",
    "simulate --servers 1 --seconds 2 --faults none",
  ]
  for (const args of commands) {
    await expectFailure(
      `${args} --bug rep-repeated-command`,
      /! .*An accepted command.*An accepted command is a new entry/,
    )
  }
})

test("a mixed cluster: some servers run the student's Raft and others run the reference solution", async () => {
  const mixed = "--subject n1=mine,n2=mine,n3=reference --on reference"
  clone.copyStudentWork("07-leader-election")
  await clone.expectSuccess(`search ${mixed} --schedules 200`, "200 schedules")

  clone.plant("vote-twice")
  await clone.expectFailure(`search ${mixed}`, "Election Safety:")

  const failure = await clone.expectFailure("test 7d --on reference", /npx workshop lab 7d\.\d+/)
  expect(failure, "nobody has asked for a search").not.toContain("election-safety")

  await clone.expectFailure("test 7g --on reference", /npx workshop test 7g\.\d+ --on reference --seed /)
})

test("simulate has the results that docs/reference/what-a-pass-means.md lists", async () => {
  const brief = "simulate --servers 3 --seconds 12 --faults none"

  await expectFailure(`${brief} --bug wait-nobody`, "Every client is answered:")
  await expectFailure("simulate --until-failure --bug refuses-from-fifty", "Every client is answered:")

  const slowly = "for (const end = performance.now() + 3; performance.now() < end; );"

  const cases = [
    {
      body: "return { state: node, effects: [], because: [] }",
      options: "--until-failure",
      code: exitCodes.failure,
      output: "Recovery:",
    },
    {
      body: "node.commitIndex = 0",
      options: "--faults nemesis",
      code: exitCodes.failure,
      output: "mutate",
    },
    {
      body: "if (node.commitIndex === 7) throw new Error()",
      options: "--seconds 3",
      code: exitCodes.failure,
      output: "step throws:",
    },
    { body: slowly, options: "--servers 1 --seconds 2", code: exitCodes.success, output: "✔" },
  ]

  for (const { body, options, code, output } of cases) {
    const step = `export const step = (node, event) => { ${body}\n return compose(election, replication, commitment)(node, event) }`
    writeElection(stepDeclaration, step)
    await clone.expectExit(`simulate --on reference ${options}`, code, output)
  }
})

test("an exception comes with its file and line, and a copied log is not reported as a change", async () => {
  writeElection("    RequestVote(node, req) {\n", "$&if (node.log.entries.length > 0) throw new RangeError()\n")
  const line = lineNumberOf(clone.read(election), "new RangeError")

  await clone.expectFailure("search --on reference", `RangeError: (at ${election}:${line})`)

  const { initialNode, step } = await loadRaft(referenceSource)
  const copying: Raft = { initialNode, step: (node, event) => structuredClone(step(node, event)) }

  const { explain } = await loadTesting(referenceSource)
  const schedule = { servers: 3, actions: [{ type: "timeout", server: "n1" }] } as const
  expect(explain(copying, schedule)).toBe(explain({ initialNode, step }, schedule))
})

test("a simulation prints the SHA-256 of its trace, which is the same in another process", async () => {
  const trace = join(clone.path, "trace.jsonl")
  const args = ["simulate", "--subject", "reference", "--seed", "5", "--seconds", "3", "--trace", trace]
  const { code, out } = await runInProcess(...args)

  expect(code).toBe(0)

  const hash = createHash("sha256").update(clone.read("trace.jsonl")).digest("hex")
  expect(out).toContain(hash)

  const second = await clone.inSubprocess(...args)
  expect(second.out).toContain(hash)

  const restless = "simulate --bug timer-not-reset-on-ae --faults none --servers 3 --seconds 3"
  await expectFailure(restless, /✘ .*\d+ elections/)
})

test("--until-failure stops at the first failing seed and prints a command that reproduces it", async () => {
  const found = await expectFailure(`simulate --bug vote-twice ${short}`, "npx workshop lab election-safety")
  const repeated = await runInProcess(...reproducingCommand(found))

  expect(repeated.code).toBe(1)
  expect(hashIn(repeated.out)).toBe(hashIn(found))
  await expectFailure(`simulate --subject reference ${short} --seeds 3`, /\b3 simulations.* no failures/)
})

test("code that is not written is recognized, whatever its error says", async () => {
  const thrower = "projects/not-implemented.ts"
  const reworded = "new NotImplemented(`${what} is missing: in ${where}`)"
  clone.write(thrower, replaced(clone.read(thrower), /new NotImplemented\(.*\)/, reworded))
  for (const name of ["03-planning", "05-log-replication", "06-consensus", "07-leader-election"]) clone.solve(name)

  for (const words of ["search", "search --keep-going", "exhaust", "simulate"]) {
    await clone.expectUsageError(`${words} --on mine`, /is missing: in 4.* --on mine/)
  }

  const replication = "projects/05-log-replication/index.ts"
  clone.write(
    replication,
    `import * as stubs from "../not-implemented.ts"\n${clone.read(replication)}\nstubs.notImplemented("f", "4, rule 1")`,
  )
  await clone.expectFailure("test 5a.2", "npx workshop test 4")

  const neededByTools = ["01-kv-server", "02-traffic-light", "04-the-log", "05-log-replication", "09-simulation"]
  for (const name of neededByTools) clone.solve(name)

  const world = "projects/08-testing/world.ts"
  clone.copyStudentWork("08-testing")
  clone.edit(world, /export function restart.*/, '$& stubs.notImplemented("restart", "8, step 4, rule 13");')
  clone.edit(world, /^/, 'import * as stubs from "../not-implemented.ts"\n')

  await clone.expectUsageError("simulate --tools mine --on mine --faults many", /restart is missing.* --on mine/)
})

test("when a student's own fuzzer finds nothing, the last line names the reference's", async () => {
  for (const name of ["03-planning", "04-the-log", "05-log-replication", "06-consensus"]) clone.solve(name)
  clone.copyStudentWork("07-leader-election")
  clone.copyStudentWork("08-testing")

  const lastLine = /npx workshop search --servers 4 --tools reference\s*$/
  await clone.expectSuccess("search --tools mine --servers 4 --schedules 200", lastLine)

  const withOurs = await clone.expectFailure("search --tools reference --schedules 9", "no violation")
  expect(withOurs).not.toContain("npx workshop")
})

test.each(["search", "simulate --until-failure"])("%s says that it has stopped only when it has", async (command) => {
  clone.solve("07-leader-election")

  // Each look at the clock takes a second and a half, so the minute is over after a few tries.
  let now = 0
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 1500))
  onTestFinished(() => clock.mockRestore())

  const { out } = await runInProcess(...command.split(" "), "--subject", clone.path)

  // The command to go on with comes last, and continues the ordinary seeds, although edge cases were tried after them.
  expect(out.match(/npx workshop /g)).toHaveLength(1)
  expect(out).toContain("edge-case")
  expect(out).toMatch(/ --seed \d{1,5} .*\n$/)
  expect(out).toContain(`--subject "${clone.path}"`) // the path has spaces
})

test("many short simulations say what they were too short for", async () => {
  const output = await expectFailure(`simulate --subject reference ${short} --seeds 2`, "Liveness was not checked")
  expect(output).toContain("Crashes")
})
