import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { parseDocument } from "../../../docs/.vitepress/markdown.ts"
import { deckNames } from "../../classroom/slides/build.ts"
import { freePort } from "../../lib/ports.ts"
import { root } from "../../lib/root.ts"
import { Clone, Terminal } from "../helpers/clone.ts"
import { freeClusterPort } from "../helpers/cluster-port.ts"

/**
 * Tests the slides and those demonstrations in the speaker notes that need input or several terminals.
 * Demonstrations with a single command are run by `examples.e2e.test.ts`.
 */

const clone = new Clone()

const decks = deckNames().map((name) => {
  const path = `docs/teach/days/slides/${name}.md`
  const text = readFileSync(join(root, path), "utf8")
  return { name, text, fences: parseDocument(path, text).fences }
})

/** The commands in the notes, except those that `examples.e2e.test.ts` runs. */
const commands = decks.flatMap(({ fences }) => {
  const typed = fences.filter(({ language, comment }) => language === "console" && comment?.startsWith("run") !== true)
  return typed.flatMap(({ lines }) => lines.flatMap(({ text }) => (text.startsWith("$ ") ? [text.slice(2)] : [])))
})

/** Substrings that identify the commands run by these tests. */
const typedHere = [
  "run --subject ours 3",
  "run --subject ours 6",
  "run --subject ours 7",
  "workshop cluster",
  "workshop cli",
] as const

/** Returns the only command in the notes that contains `words`. */
function command(words: (typeof typedHere)[number]): readonly string[] {
  const [found = "", ...others] = commands.filter((each) => each.includes(words))

  expect(found !== "", words).toBe(true)
  expect(others, words).toEqual([])

  return found.replace(/^npx workshop /, "").split(" ")
}

/** Opens a console for each server. It uses free ports instead of those in the notes. */
async function consoles(words: (typeof typedHere)[number], ids: readonly string[]): Promise<(id: string) => Terminal> {
  const args = command(words)
  const file = join(clone.path, "rehearsal.json")
  const address = async () => `127.0.0.1:${await freePort()}`
  const all = ["n1", "n2", "n3"].map(async (id) => ({ id, raft: await address(), client: await address() }))
  writeFileSync(file, JSON.stringify(await Promise.all(all)))

  const terminals = new Map(
    ids.map((id) => [
      id,
      new Terminal(clone.start(...args.map((arg, i) => (args[i - 1] === "--id" ? id : arg)), "--cluster", file)),
    ]),
  )

  return (id) => terminals.get(id) ?? expect.fail(`unknown console ${id}`)
}

test("day 1: a console pings another and detects when it exits", async () => {
  const at = await consoles("run --subject ours 3", ["n1", "n2"])
  await at("n1").shows(/found n2/)
  at("n1").type("ping n2")
  await at("n1").shows(/n2 is alive/)
  await at("n2").end()
  await at("n1").shows(/lost n2/)
})

test("day 2: a follower applies a command only after the leader's tick", async () => {
  const at = await consoles("run --subject ours 6", ["n1", "n2"])
  await at("n1").shows(/found n2/)
  await at("n2").shows(/found n1/)
  at("n1").type("propose set x 1")
  await at("n1").shows(/applied 1: set x 1/)
  at("n2").type("state")
  await at("n2").shows(/committed 0/)
  at("n1").type("tick")
  await at("n2").shows(/applied 1: set x 1/)
})

test("day 3: three consoles elect a leader, then a new one after the first exits", async () => {
  const ids = ["n1", "n2", "n3"]
  const at = await consoles("run --subject ours 7", ids)
  const leader = await Promise.any(ids.map((id) => at(id).shows(/(n\d) leader in term/)))
  at(leader).type("propose set x 1")
  const others = ids.filter((id) => id !== leader)
  for (const id of others) await at(id).shows(/applied \d+: set x 1/)
  await at(leader).end()
  await Promise.any(others.map((id) => at(id).shows(/(n\d) leader in term/)))
})

test("day 4: a numbered command is applied once, even if the leader is killed", async () => {
  const port = String(await freeClusterPort(3))
  const cluster = new Terminal(clone.start(...command("workshop cluster"), "--port", port))
  await cluster.shows(/leader in term/)

  const typed = commands.filter((each) => each.includes("workshop cli"))
  const ask = async (n: number, reply: string) => {
    await clone.prints(typed[n]?.replace("npx workshop ", "").replace("8001", port) ?? "", 0, reply)
  }

  await ask(0, "OK")
  await ask(1, '"1"')
  await ask(2, "(integer) 3")
  cluster.type("kill leader")
  const killed = await cluster.shows(/(n\d) +port \d+ +killed/)

  await cluster.shows(/leader in term/)

  cluster.type("dance\nheal")
  await cluster.shows(/unknown command dance/)
  await cluster.shows(new RegExp(`${killed} +port \\d+ +(leader|follower) in term`))

  await ask(3, "(integer) 3")
  cluster.type("quit")
})

test("every command in the notes is run by a test", () => {
  const elsewhere = [
    "npx quint run docs/tla/TrafficLight", // tla.e2e.test.ts
    "npx workshop run --subject ours workshop/course/tla/crossing.ts", // examples.e2e.test.ts, on the TLA+ page
    "npx workshop together ", // submissions.e2e.test.ts
    "npx workshop lab --cluster ", // lab/page.e2e.test.ts
    "npx workshop test 6 --subject ours", // verify, with the planted bug commit-old-term
  ]
  const known = [...typedHere, ...elsewhere]

  expect(commands.filter((each) => !known.some((words) => each.includes(words)))).toEqual([])
})

test.each(decks.filter(({ name }) => name.startsWith("day-")))("timings in $name total three hours", ({ text }) => {
  const slides = text.split("\n---\n").map((slide) => {
    const minutes = /^Note: (\d+) min\. /m.exec(slide)?.[1]
    return {
      title: /^##? (.*)$/m.exec(slide)?.[1],
      begins: slide.trimStart().startsWith("# "),
      minutes: Number(minutes),
    }
  })
  expect(slides.filter(({ title, minutes }) => title === undefined || !(minutes > 0))).toEqual([])

  const hours: number[] = []
  for (const { begins, minutes } of slides) {
    if (begins) hours.push(0)
    hours.push((hours.pop() ?? 0) + minutes)
  }
  expect(hours).toEqual([60, 60, 60])
})

test("each line of a figure is valid", () => {
  const lines = decks.flatMap(({ fences }) => fences.filter(({ language }) => language === "messages"))
  const odd = lines.flatMap(({ lines: [head, ...steps] }) => {
    const names = head?.text.split(" ") ?? []
    return steps.filter(({ text }) => {
      const [, from = "", to = from] = /^(\w+)(?: (?:->|-x) (\w+))?: ./.exec(text) ?? []
      return !names.includes(from) || !names.includes(to)
    })
  })

  expect(odd).toEqual([])
})

test("the live-coding examples make the first check pass", () => {
  const first = readFileSync(join(root, "tests/first-steps.diff"), "utf8").replaceAll(/^\+ */gm, "+").split("\n")
  const typed = decks.flatMap(({ text }) => {
    const slides = text.split("\n---\n").filter((slide) => slide.includes("## The first check, together"))
    return slides.map((slide) => /```ts\n([^]*?)\n```/.exec(slide)?.[1]?.split("\n") ?? [])
  })

  expect(typed.map((lines) => lines.length > 0)).toEqual([true, true, true, true, true])
  expect(typed.flat().filter((line) => !first.includes(`+${line.trim()}`))).toEqual([])
})
