import { createHash } from "node:crypto"
import { join } from "node:path"
import { expect, test } from "vitest"
import type { Raft } from "../../../../projects/08-testing/contract.ts"
import { linkRaft, linkTesting } from "../../../raft/link/link.ts"
import { reference } from "../../../run/code-source.ts"
import { LightClone } from "../../helpers/clone.ts"
import { prints, runHere } from "../../helpers/run-here.ts"
import { onVoteRequest, withVoteCondition } from "../../helpers/election-edits.ts"

/** Options for simulations that are short but still long enough to be useful. */
const short = "--faults many --until-failure --seconds 5"

const clone = new LightClone()

/** Returns the printed command that reproduces a failure. */
function again(out: string): readonly string[] {
  const command = /To reproduce: npx workshop (.*)/.exec(out)?.[1]
  if (command === undefined) throw new Error(`no command in ${out}`)
  return command.split(" ")
}

test("search finds, shrinks and explains Figure 8, and prints a command that reproduces it", async () => {
  const first = await runHere("search", "--bug", "commit-old-term", "--on", "ours")
  expect(first.code).toBe(1)
  expect(first.out).toMatch(/Shrunk from \d+ actions to [12]\d /)
  expect(first.out).toMatch(
    /To see it: npx workshop lab leader-completeness --on ours\nTo reproduce: .* --bug commit-old-term --on ours\n/,
  )

  const second = await runHere(...again(first.out))
  const story = (out: string) => out.slice(out.indexOf("Leader Completeness"))
  expect(story(second.out)).toBe(story(first.out))
  expect(second.out).toMatch(/Found in 1 schedule /)
})

test.each([
  ["search --schedules 100 --bug lone-ignores-old-voters", "The members are changing"],
  ["simulate --until-failure --seed 9000001 --faults nemesis --bug vote-packed-number", "n1 has 1030"],
])("%s finds a bug that needs an unusual cluster, and says what is unusual", async (command, what) => {
  const first = await runHere(...command.split(" "))
  for (const { code, out } of [first, await runHere(...again(first.out))]) {
    expect(code).toBe(1)
    expect(out.replace(/\s+/g, " ")).toContain(what)
    expect(out).not.toContain("To see it")
    expect(out).not.toMatch(/\|.{150}/)
  }
})

test("a correct Raft passes in unusual clusters", async () => {
  await prints("search --subject ours --seed 9000001 --schedules 100", 0, "no violation")
  await prints("simulate --subject ours --until-failure --faults nemesis --seed 9000001 --seeds 30", 0, "no failures")
})

test("the first step that breaks a rule is reported, even if no Figure 3 property is violated", async () => {
  const story = /Election Safety: broken.*First broken rule, at action \d: One vote per term: .* n\d voted for/
  await prints("search --bug vote-twice", 1, story)

  const early = /Seed 2 breaks a rule. An accepted command .* no harm from it in 3 schedules /
  await prints("search --schedules 3 --bug rep-repeated-command", 1, early)
  for (const args of [
    "search --schedules 20",
    "exhaust --servers 2 --terms 1 --entries 2 --messages 2",
    "simulate --servers 1 --seconds 2 --faults none",
  ]) {
    await prints(`${args} --bug rep-repeated-command`, 1, "An accepted command is a new entry (project 5): broken")
  }
})

test("unwritten functions are taken from our solution and listed; --on mine turns that off", async () => {
  const node = "projects/03-planning/node.ts"
  const skeleton = clone.read(node)

  clone.write(
    node,
    skeleton.replace(/return notImplemented\("others".*/, "return node.voters.filter((id) => id !== node.id)"),
  )

  const own = await clone.workshop("search", "--tools", "mine", "--schedules", "20")
  expect(own.code).toBe(0)
  expect(own.out.replace(/\s+/g, " ")).toMatch(
    /your projects 3 to 7; .* from our solution: 3 functions in project 3, .*Tools: .* in project 8/,
  )

  const alone = await clone.workshop("search", "--on", "mine")
  expect(alone.code).toBe(2)
  expect(alone.err).toMatch(/ is not written yet: .*omit --on mine/)
})

test("a mixed cluster: some servers run the student's Raft and others run the reference solution", async () => {
  clone.solve("07-leader-election")
  const path = "projects/07-leader-election/index.ts"
  const correct = clone.read(path)
  const mixed = "--subject n1=mine,n2=mine,n3=ours --on ours"

  await clone.prints(`search ${mixed} --schedules 20`, 0, "")

  clone.write(path, withVoteCondition(correct, "true"))
  await clone.prints(`search ${mixed}`, 1, "Election Safety: broken")

  const ways =
    /every step: npx workshop test 7 --on ours --check 7g\.\d+ --seed .*To see it: npx workshop lab election-safety/
  await clone.prints("test 7 --on ours", 1, ways)
})

test("a step that mutates its input, is not deterministic, or returns no state is reported", async () => {
  clone.solve("07-leader-election")
  const path = "projects/07-leader-election/index.ts"
  const correct = clone.read(path)
  clone.write(path, onVoteRequest(correct, "NODE.votedFor = null"))

  await clone.prints("exhaust --on ours", 1, "`step` must not mutate its input")

  const once = "const memory = compose; if ((memory.calls = (memory.calls ?? 0) + 1) === 30) throw new Error()"
  clone.write(path, onVoteRequest(correct, once))
  await clone.prints("search --on ours", 1, "`step` does not always")

  clone.write(path, correct.replace(/^export const step\b.*$/m, "export const step = (): null => null"))
  await clone.prints("simulate --on ours", 1, "`step` must return { state, effects")

  clone.write(path, correct + "\nexport const = 1")
  await clone.prints("search --on ours", 2, /^workshop: projects\/07.*syntax error\) $/)
})

test("simulate has the results that docs/reference/green.md lists", async () => {
  const brief = "simulate --servers 3 --seconds 12 --faults none"

  await prints(`${brief} --bug wait-nobody`, 1, "Every client is answered: broken")
  await prints("simulate --until-failure --bug refuses-from-fifty", 1, "Every client is answered: broken")

  clone.solve("07-leader-election")
  const path = "projects/07-leader-election/index.ts"
  const correct = clone.read(path)
  const slowly = "for (const end = performance.now() + 3; performance.now() < end; );"

  for (const [body, options, code, output] of [
    ["return { state: node, effects: [], because: [] }", "--until-failure", 1, "Recovery: broken"],
    ["node.commitIndex = 0", "--faults nemesis", 1, "must not mutate its input"],
    ["if (node.commitIndex === 7) throw new Error()", "--seconds 3", 1, "step throws: broken"],
    [slowly, "--servers 1 --seconds 2", 0, "Safe and linearizable"],
  ] as const) {
    const step = `export const step = (node, event) => { ${body}\n return compose(election, replication, commitment)(node, event) }`
    clone.write(path, correct.replace(/^export const step\b.*$/m, step))
    await clone.prints(`simulate --on ours ${options}`, code, output)
  }
})

test("an exception comes with its file and line, and a copied log is not told as a change", async () => {
  clone.solve("07-leader-election")
  const path = "projects/07-leader-election/index.ts"
  const correct = clone.read(path)
  const throwing = onVoteRequest(correct, "if (NODE.log.entries.length > 0) throw new RangeError()")
  const line = throwing.split("\n").findIndex((text) => text.includes("new RangeError")) + 1
  clone.write(path, throwing)

  await clone.prints("search --on ours", 1, `RangeError: (at ${path}:${line})`)

  const { initialNode, step } = await linkRaft(reference)
  const copying: Raft = { initialNode, step: (node, event) => structuredClone(step(node, event)) }

  const story = (await linkTesting(reference)).explain(copying, {
    servers: 3,
    actions: [{ type: "timeout", server: "n1" }],
  })
  expect(story).toContain("It starts an election in term 1; sends RequestVote to n2, n3.")
})

test("a simulation prints a timeline and the SHA-256 of its trace, which is the same in another process", async () => {
  const trace = join(clone.path, "trace.jsonl")
  const args = ["simulate", "--subject", "ours", "--seed", "5", "--seconds", "3", "--trace", trace]
  const { code, out } = await runHere(...args)

  expect(code).toBe(0)
  expect(out).toMatch(/leads term 1[^]*Safe and linearizable/)

  const hash = createHash("sha256").update(clone.read("trace.jsonl")).digest("hex")
  expect(out).toContain(hash)

  const second = await clone.inFull(...args)
  expect(second.out).toContain(hash)

  const restless = "simulate --bug timer-not-reset-on-ae --faults none --servers 3 --seconds 3"
  await prints(restless, 1, /\d+ elections: the leader changes/)
})

test("--until-failure stops at the first failing seed and prints a command that reproduces it", async () => {
  const bad = await prints(`simulate --bug vote-twice ${short}`, 1, "To see it: npx workshop lab election-safety")
  const replayed = await runHere(...again(bad))
  const verdict = (out: string) => out.slice(out.indexOf("✘"), out.indexOf("To reproduce"))

  expect(replayed.code).toBe(1)
  expect(verdict(replayed.out)).toEqual(verdict(bad))
  await prints(`simulate --subject ours ${short} --seeds 3`, 0, "3 simulations")
})

test("code that is not written is recognized, whatever its error says", async () => {
  const thrower = "projects/not-implemented.ts"
  clone.write(thrower, clone.read(thrower).replace("is not written yet", "is missing").replace("see project", "in"))
  for (const name of ["03-planning", "05-log-replication", "06-consensus", "07-leader-election"]) clone.solve(name)

  for (const words of ["search", "search --keep-going", "exhaust", "simulate"]) {
    await clone.prints(`${words} --on mine`, 2, /is missing: in 4.* omit --on mine/)
  }

  const replication = "projects/05-log-replication/index.ts"
  clone.write(
    replication,
    `import * as stubs from "../not-implemented.ts"\n${clone.read(replication)}\nstubs.notImplemented("f", "4, rule 1")`,
  )
  await clone.prints("test 5a.2", 1, "needs code that is missing from your project 4")

  for (const name of [
    "01-kv-server",
    "02-traffic-light",
    "04-the-log",
    "05-log-replication",
    "08-testing",
    "09-simulation",
  ]) {
    clone.solve(name)
  }

  const world = "projects/08-testing/world.ts"
  const stub = clone.read(world).replace(/export function restart.*/, '$& notImplemented("restart", "8, rule 13")')
  clone.write(world, `import { notImplemented } from "../not-implemented.ts"\n${stub}`)

  await clone.prints("simulate --tools mine --on mine --faults many", 2, /`restart` is missing.* omit --on mine/)
})
