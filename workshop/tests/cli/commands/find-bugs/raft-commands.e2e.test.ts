/** Tests `search`, `exhaust` and `simulate`, on planted bugs and on a student's Raft. */
import { createHash } from "node:crypto"
import { join } from "node:path"
import { expect, onTestFinished, test, vi } from "vitest"
import type { Raft } from "../../../../../projects/08-testing/contract.ts"
import { loadRaft, loadTesting } from "../../../../raft/loader/loader.ts"
import { referenceSource } from "../../../../test-runner/compile/code-source.ts"
import { LightClone } from "../../../helpers/clone.ts"
import { exitCodes, expectFailure, expectSuccess, runInProcess } from "../../../helpers/run-here.ts"
import { onVoteRequest, withVoteCondition } from "../../../helpers/election-edits.ts"
import { lineNumberOf, unwrap } from "../../../helpers/text.ts"

/** Options for simulations that are short but still long enough to be useful. */
const short = "--faults many --until-failure --seconds 5"

const clone = new LightClone()
const election = "projects/07-leader-election/index.ts"
const stepDeclaration = /^export const step\b.*$/m

/** Gives the student the reference solution to project 7, and returns its source. */
function solveElection(): string {
  clone.solve("07-leader-election")
  return clone.read(election)
}

/** Returns the printed command that reproduces a failure. */
function reproducingCommand(out: string): readonly string[] {
  const command = /To reproduce: npx workshop (.*)/.exec(out)?.[1]
  if (command === undefined) throw new Error(`no command in ${out}`)
  return command.split(" ")
}

test("search finds, shrinks and explains Figure 8, and prints a command that reproduces it", async () => {
  const first = await runInProcess("search", "--bug", "commit-old-term", "--on", "reference")
  expect(first.code).toBe(1)
  expect(first.out).toMatch(/Shrunk from \d+ actions to [12]\d /)
  expect(first.out).toMatch(
    /To see it: npx workshop lab leader-completeness --on reference\nTo reproduce: .* --bug commit-old-term --on reference\n/,
  )

  const second = await runInProcess(...reproducingCommand(first.out))
  const trace = (out: string) => out.slice(out.indexOf("Leader Completeness"))
  expect(trace(second.out)).toBe(trace(first.out))
  expect(second.out).toMatch(/Found in 1 schedule /)
})

test.each([
  ["search --seed 30 --schedules 100 --bug lone-ignores-old-voters", "The members are changing"],
  ["simulate --until-failure --seed 9000001 --faults nemesis --bug vote-packed-number", "n1 has 1030"],
])("%s finds a bug that needs an edge-case cluster, and describes that cluster", async (command, description) => {
  const first = await runInProcess(...command.split(" "))
  const second = await runInProcess(...reproducingCommand(first.out))

  for (const { code, out } of [first, second]) {
    expect(code).toBe(1)
    expect(unwrap(out)).toContain(description)
    expect(out).not.toContain("To see it")
    expect(out).not.toMatch(/\|.{150}/)
  }
})

test("a correct Raft passes in edge-case clusters", async () => {
  await expectSuccess("search --subject reference --seed 9000001 --schedules 100", "no violation")
  await expectSuccess(
    "simulate --subject reference --until-failure --faults nemesis --seed 9000001 --seeds 30",
    "no failures",
  )
})

test.each(["search --schedules 20", "search --schedules 20 --keep-going", "simulate --until-failure --seeds 4"])(
  "%s prints no ✔, and says that it tried too little",
  async (command) => {
    const out = await expectSuccess(`${command} --subject reference`, "too few to mean much")
    expect(out).not.toContain("✔")
  },
)

test("the first step that violates an invariant is reported, even if no Figure 3 property is violated", async () => {
  const trace = /Election Safety: broken.*First broken invariant, at action \d: One vote per term: .* n\d voted for/
  await expectFailure("search --bug vote-twice", trace)

  const early = /Seed 2 violates an invariant. An accepted command .* no safety violation in 3 schedules /
  await expectFailure("search --schedules 3 --bug rep-repeated-command", early)

  const commands = [
    "search --schedules 20",
    "exhaust --servers 2 --terms 1 --entries 2 --messages 2",
    "simulate --servers 1 --seconds 2 --faults none",
  ]
  for (const args of commands) {
    const trace =
      /violates an invariant\. An accepted command .*An accepted command is a new entry \(project 5\): broken/
    await expectFailure(`${args} --bug rep-repeated-command`, trace)
  }
})

test("unwritten functions are taken from the reference solution and listed; --on mine turns that off", async () => {
  clone.solve("04-the-log")

  const listed =
    /your projects 4 to 7; with the reference solution to project 3; .* from the reference solution: 3 functions in project 5/
  await clone.expectSuccess("search --schedules 20", listed)

  const alone = await clone.workshop("search", "--on", "mine")
  expect(alone.code).toBe(2)
  expect(alone.err).toMatch(/ is not written yet: .*omit --on mine/)
})

test("no tool gives a verdict if the reference solution would replace a feature that is begun", async () => {
  const votesForAnyone = "RequestVote: (node, { from }) => ({ set: { votedFor: from } })"
  clone.write(election, clone.read(election).replace("RequestVote: (node, request) => undefined", votesForAnyone))

  const whatToFinish = /^workshop: Your `election` in projects\/07-leader-election\/index\.ts .* rules 1 and 2/
  for (const command of ["search", "simulate", "exhaust", "search --subject n1=mine,n2=reference"]) {
    await clone.expectFailure(command, whatToFinish)
  }
})

test("a stub that has become a call into another file counts as begun", async () => {
  const index = "projects/05-log-replication/index.ts"
  const begun = clone.read(index).replace(/notImplemented\("step \(AppendEntries\)".*/, "follow(node, message),")
  clone.write(index, `import { follow } from "./follower.ts"\n${begun}`)
  clone.write("projects/05-log-replication/follower.ts", "export const follow = () => undefined")

  await clone.expectFailure("search", "Your `replication` in projects/05-log-replication/index.ts cannot be used yet")
})

test("search gives no verdict if the reference's feature would call its own copy of a finished function", async () => {
  clone.write(election, clone.read(election).replace(/return notImplemented\("campaign".*/, "return {}"))

  await clone.expectFailure("search", /Nothing of yours calls your `campaign` yet.* Write `election` in project 7/)
})

test("search gives no verdict if it would run none of the student's functions", async () => {
  const node = "projects/03-planning/node.ts"
  clone.write(node, clone.read(node).replace(/return notImplemented\("describe".*/, "return node.id"))

  await clone.expectFailure("search", /the reference solution would run instead.* use --subject reference/)
  await clone.expectFailure("search --subject reference --tools mine", /project 8 is not written.* --tools reference/)
})

test("a mixed cluster: some servers run the student's Raft and others run the reference solution", async () => {
  const correct = solveElection()
  const mixed = "--subject n1=mine,n2=mine,n3=reference --on reference"

  await clone.expectSuccess(`search ${mixed} --schedules 20`, "")

  clone.write(election, withVoteCondition(correct, "true"))
  await clone.expectFailure(`search ${mixed}`, "Election Safety: broken")

  const failure = await clone.expectFailure("test 7 --on reference", /npx workshop lab 7d\.\d+/)
  expect(failure, "nobody has asked for a search").not.toContain("election-safety")

  const seedCommand = /every step: npx workshop test 7 --on reference --test 7g\.\d+ --seed /
  await clone.expectFailure("test 7g --on reference", seedCommand)
})

test("a step that mutates its input, is not deterministic, or returns no state is reported", async () => {
  const correct = solveElection()

  clone.write(election, onVoteRequest(correct, "NODE.votedFor = null"))
  await clone.expectFailure("exhaust --on reference", "`step` must not mutate its input")

  const throwOnce = "const memory = compose; if ((memory.calls = (memory.calls ?? 0) + 1) === 30) throw new Error()"
  clone.write(election, onVoteRequest(correct, throwOnce))
  await clone.expectFailure("search --on reference", "`step` does not always")

  clone.write(election, correct.replace(stepDeclaration, "export const step = (): null => null"))
  await clone.expectFailure("simulate --on reference", "`step` must return { state, effects")

  clone.write(election, correct + "\nexport const = 1")
  await clone.expectUsageError("search --on reference", /^workshop: projects\/07.*syntax error\) $/)
})

test("simulate has the results that docs/reference/what-a-pass-means.md lists", async () => {
  const brief = "simulate --servers 3 --seconds 12 --faults none"

  await expectFailure(`${brief} --bug wait-nobody`, "Every client is answered: broken")
  await expectFailure("simulate --until-failure --bug refuses-from-fifty", "Every client is answered: broken")

  const correct = solveElection()
  const slowly = "for (const end = performance.now() + 3; performance.now() < end; );"

  const cases = [
    {
      body: "return { state: node, effects: [], because: [] }",
      options: "--until-failure",
      code: exitCodes.failure,
      output: "Recovery: broken",
    },
    {
      body: "node.commitIndex = 0",
      options: "--faults nemesis",
      code: exitCodes.failure,
      output: "must not mutate its input",
    },
    {
      body: "if (node.commitIndex === 7) throw new Error()",
      options: "--seconds 3",
      code: exitCodes.failure,
      output: "step throws: broken",
    },
    { body: slowly, options: "--servers 1 --seconds 2", code: exitCodes.success, output: "Safe and linearizable" },
  ]

  for (const { body, options, code, output } of cases) {
    const step = `export const step = (node, event) => { ${body}\n return compose(election, replication, commitment)(node, event) }`
    clone.write(election, correct.replace(stepDeclaration, step))
    await clone.expectExit(`simulate --on reference ${options}`, code, output)
  }
})

test("an exception comes with its file and line, and a copied log is not reported as a change", async () => {
  const correct = solveElection()
  const throwing = onVoteRequest(correct, "if (NODE.log.entries.length > 0) throw new RangeError()")
  const line = lineNumberOf(throwing, "new RangeError")
  clone.write(election, throwing)

  await clone.expectFailure("search --on reference", `RangeError: (at ${election}:${line})`)

  const { initialNode, step } = await loadRaft(referenceSource)
  const copying: Raft = { initialNode, step: (node, event) => structuredClone(step(node, event)) }

  const { explain } = await loadTesting(referenceSource)
  const trace = explain(copying, {
    servers: 3,
    actions: [{ type: "timeout", server: "n1" }],
  })
  expect(trace).toContain("It starts an election in term 1; sends RequestVote to n2, n3.")
})

test("a simulation prints a timeline and the SHA-256 of its trace, which is the same in another process", async () => {
  const trace = join(clone.path, "trace.jsonl")
  const args = ["simulate", "--subject", "reference", "--seed", "5", "--seconds", "3", "--trace", trace]
  const { code, out } = await runInProcess(...args)

  expect(code).toBe(0)
  expect(out).toMatch(/leads term 1[^]*Safe and linearizable/)

  const hash = createHash("sha256").update(clone.read("trace.jsonl")).digest("hex")
  expect(out).toContain(hash)

  const second = await clone.inSubprocess(...args)
  expect(second.out).toContain(hash)

  const restless = "simulate --bug timer-not-reset-on-ae --faults none --servers 3 --seconds 3"
  await expectFailure(restless, /\d+ elections: the leader changes/)
})

test("--until-failure stops at the first failing seed and prints a command that reproduces it", async () => {
  const bad = await expectFailure(`simulate --bug vote-twice ${short}`, "To see it: npx workshop lab election-safety")
  const replayed = await runInProcess(...reproducingCommand(bad))
  const verdict = (out: string) => out.slice(out.indexOf("✘"), out.indexOf("To reproduce"))

  expect(replayed.code).toBe(1)
  expect(verdict(replayed.out)).toEqual(verdict(bad))
  await expectSuccess(`simulate --subject reference ${short} --seeds 3`, "3 simulations")
})

test("code that is not written is recognized, whatever its error says", async () => {
  const thrower = "projects/not-implemented.ts"
  clone.write(thrower, clone.read(thrower).replace("is not written yet", "is missing").replace("see project", "in"))
  for (const name of ["03-planning", "05-log-replication", "06-consensus", "07-leader-election"]) clone.solve(name)

  for (const words of ["search", "search --keep-going", "exhaust", "simulate"]) {
    await clone.expectUsageError(`${words} --on mine`, /is missing: in 4.* omit --on mine/)
  }

  const replication = "projects/05-log-replication/index.ts"
  clone.write(
    replication,
    `import * as stubs from "../not-implemented.ts"\n${clone.read(replication)}\nstubs.notImplemented("f", "4, rule 1")`,
  )
  await clone.expectFailure("test 5a.2", "needs code that is missing from your project 4")

  const neededByTools = [
    "01-kv-server",
    "02-traffic-light",
    "04-the-log",
    "05-log-replication",
    "08-testing",
    "09-simulation",
  ]
  for (const name of neededByTools) clone.solve(name)

  const world = "projects/08-testing/world.ts"
  const stub = clone
    .read(world)
    .replace(/export function restart.*/, '$& notImplemented("restart", "8, step 4, rule 13")')
  clone.write(world, `import { notImplemented } from "../not-implemented.ts"\n${stub}`)

  await clone.expectUsageError("simulate --tools mine --on mine --faults many", /`restart` is missing.* omit --on mine/)
})

test.each(["search", "simulate --until-failure"])("%s says that it has stopped only when it has", async (command) => {
  solveElection()

  // Each look at the clock takes half a second, so the minute is over after a few tries.
  let now = 0
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 500))
  onTestFinished(() => clock.mockRestore())

  const { out } = await runInProcess(...command.split(" "), "--subject", clone.path)
  expect(out).toMatch(/Now in edge-case clusters[^]*\nStopped early.* --seed \d{1,5} .*\n$/)
  expect(out.match(/Stopped/g)).toHaveLength(1)
  expect(out).toContain(`--subject "${clone.path}"`) // the path has spaces
})
