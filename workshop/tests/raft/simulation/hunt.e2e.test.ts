/**
 * Tests project 9's hunts. A "ticket" describes a hidden bug, and a "nemesis" is a function that watches a simulation
 * and injects faults. It wins the ticket if it brings the bug out.
 */
import { describe, expect, test } from "vitest"
import type { CreateNemesis, NemesisRandom } from "../../../../projects/09-simulation/contract.ts"
import type { Attack, Seen } from "../../../../projects/09-simulation/given/attack.ts"
import { otherNemeses } from "../../../../tests/09-simulation/support/nemeses.ts"
import { withFairPlay } from "../../../raft/simulation/hunt/fair-play.ts"
import { loadTicket } from "../../../raft/simulation/hunt/load-ticket.ts"
import { ticketNames, type TicketName } from "../../../raft/loader/ticket.ts"
import { formatCounts, isWon, runOnce, runSeeds } from "../../../raft/simulation/hunt/judge-ticket.ts"
import { loadLabRaft } from "../../../raft/scenes/load-raft.ts"
import { findScene } from "../../../raft/scenes/saved-scenes.ts"
import { parseScene } from "../../../raft/scenes/scene.ts"
import { loadHunting, loadMixture, loadRaft, loadSimulation } from "../../../raft/loader/loader.ts"
import { checkLinearizable } from "../../../raft/linearizability/index.ts"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"
import { mixturesOf, raftMutants } from "../../../test-runner/bundle/load-mutants.ts"
import { writeExampleNemesis } from "../../docs/students.ts"
import { LightClone } from "../../helpers/clone.ts"
import { expectFailure, runInProcess } from "../../helpers/run-here.ts"

const correct = await loadRaft(referenceSource)
const hunting = await loadHunting(correct)
const solution = await loadSimulation(referenceSource, correct)

async function judge(name: TicketName, nemesis: CreateNemesis) {
  const setup = { ...(await loadTicket(name)), nemesis }
  return runSeeds(setup.ticket, (seed) => runOnce(setup, seed), "until decided")
}

/** One attack of any kind, on any server or message. */
function anyAttack({ after, sent }: Seen, random: NemesisRandom, times: readonly number[]): Attack {
  const time = random.pick(times) * random.next()
  const server = random.pick(after.voters)

  if (sent.length === 0 || random.chance(0.3)) {
    return { kind: random.pick(["crash", "isolate", "hurry"] as const), server, for: time }
  }

  const message = random.pick(sent)
  return random.pick<Attack>([
    { kind: "drop", message },
    { kind: "delay", message, by: time },
    { kind: "duplicate", message, after: time },
  ])
}

const atRandom: CreateNemesis = (random) => {
  const attackChance = random.pick([0.02, 0.2, 1])
  const times = random.pick([[10], [400], [10, 400, 3_000, Infinity]])
  return (seen) => (random.chance(attackChance) ? [anyAttack(seen, random, times)] : [])
}

const crashesEverything: CreateNemesis = () => {
  return ({ after }) => after.voters.map((server) => ({ kind: "crash", server, for: 100 }))
}

const crashesLeaders: CreateNemesis = () => {
  return ({ after }) => (after.role === "leader" ? [{ kind: "crash", server: after.id, for: 200 }] : [])
}

const naiveNemeses = {
  "strikes at random": atRandom,
  "crashes everything": crashesEverything,
  "crashes every leader": crashesLeaders,
}

describe.each(ticketNames)("ticket %s", (name) => {
  test.each(Object.entries(otherNemeses[name]))("is also won by the nemesis %s", async (_, nemesis) => {
    expect(isWon(await judge(name, nemesis))).toBe(true)
  })

  test.each(Object.entries(naiveNemeses))("is not won by a nemesis that %s", async (_, nemesis) => {
    expect(isWon(await judge(name, nemesis))).toBe(false)
  })
})

test("a nemesis that makes no progress sees only the first precondition", async () => {
  expect(formatCounts(await judge("B", crashesEverything))).toEqual([expect.stringMatching(/\b0 of 13\b/)])
})

/** Duplicates every message. Without a limit on copies, each refusal would be answered twice, and so on. */
const flooding: CreateNemesis = () => {
  return ({ now, after, sent }) => {
    const attacks: Attack[] = []
    if (now < 2_000 && after.id === "n1") attacks.push({ kind: "isolate", server: "n2", for: 50 })
    for (const message of sent) attacks.push({ kind: "duplicate", message, after: 0 })
    return attacks
  }
}

test("no correct variant of projects 4 to 7 raises an alarm, under any of the reference nemeses or a random one", async () => {
  const ticketNemeses = ticketNames.flatMap((name) => [
    solution[`nemesis${name}`],
    ...Object.values(otherNemeses[name]),
  ])
  const nemeses = [...ticketNemeses, flooding, atRandom, atRandom, hunting.swarmNemesis, hunting.swarmNemesis]
  let seed = 0

  const allVariants = raftMutants().flatMap(({ stage, variants }) => variants.map((mutant) => ({ stage, mutant })))

  for (const mixture of mixturesOf(allVariants)) {
    const raft = await loadMixture(mixture)
    for (const nemesis of nemeses) {
      // The nemeses for tickets get three servers, and the others three to five.
      let servers = 3
      if (!ticketNemeses.includes(nemesis)) {
        seed++
        servers += seed % 3
      }

      seed++
      const { violation, history } = hunting.hunt({ seed, servers, raft, nemesis: withFairPlay(nemesis) })

      expect(violation, `${mixture.choices}, ${seed}`).toBe(null)
      expect(checkLinearizable(history).linearizable, `${mixture.choices}, ${seed}`).toBe(true)
    }
  }
})

test("it is no alarm if the leader changes after the last request, and its successor cannot commit", () => {
  const isolatesN1: CreateNemesis = () => {
    return ({ now }) => (now < 60 ? [{ kind: "isolate", server: "n1", for: Infinity }] : [])
  }

  const { violation, happenings } = hunting.hunt({ seed: 373, servers: 3, raft: correct, nemesis: isolatesN1 })
  const finalCommitIndexes = happenings.at(-1)?.nodes.map(({ commitIndex }) => commitIndex)

  expect(violation).toBeNull()
  expect(new Set(finalCommitIndexes).size).toBe(2)
})

describe("workshop hunt", () => {
  const clone = new LightClone()

  test("gives a timeline and a hint for the page's example, and gives nothing away", async () => {
    await clone.expectUsageError("hunt A", "`nemesisA`")

    writeExampleNemesis(clone)
    const { code, out } = await clone.workshop("hunt", "A", "--hint")

    expect(code).toBe(1)
    expect(out).toMatch(/term \d\n +! crash n\d for 200 ms[^]*▶ [^]*Hint: /)
    expect(out).not.toMatch(/votedFor|forg[eo]t|still waiting/)
  })

  test("explains a won hunt, saves it for the lab, and turns the nemesis on another Raft", async () => {
    clone.solve("09-simulation")
    await clone.expectSuccess("hunt a", "npx workshop lab election-safety")

    const scene = parseScene(clone.read(".workshop/scenes/election-safety.json"))
    const { replay } = await loadLabRaft(scene.raft)
    const { stepRecords } = replay({ servers: scene.servers, actions: scene.actions })
    expect(stepRecords.at(-1)?.broken?.property).toBe("Election Safety")

    await clone.expectSuccess("hunt C --subject reference", /\b20 runs/)
    await clone.expectFailure("hunt B --bug timer-reset-on-newer-term --seed 1", /! crash n\d .*Recovery: /)
  })
})

describe("simulate --until-failure", () => {
  test("finds Figure 8 in a hunt, explains it, and prints a command that repeats it", async () => {
    const found = await expectFailure(
      "simulate --until-failure --bug commit-old-term",
      "npx workshop lab leader-completeness",
    )

    expect(findScene("leader-completeness").actions.length).toBeLessThan(30)

    const [, command = ""] = /npx workshop (.*--faults nemesis.*)/.exec(found) ?? []
    const repeated = await runInProcess(...command.split(" "))

    const hashOf = (out: string) => /hash +(\w{64})/.exec(out)?.[1]
    expect(hashOf(found)).toBeDefined()
    expect(hashOf(repeated.out)).toBe(hashOf(found))
  })

  test.each([
    ["commit-all", "Every client is answered"],
    ["commit-ignores-heartbeat", "Every server catches up"],
    ["heartbeat-skips-level", "A leader stays"],
    ["rep-chatter", "Messages die down"],
  ])("finds that %s breaks: %s", async (bug, property) => {
    await expectFailure(`simulate --until-failure --bug ${bug} --seeds 15`, `✘ ${property}:`)
  })

  test("makes a long run among the hunts", async () => {
    await expectFailure(
      "simulate --until-failure --subject reference --seed 19 --seeds 3 --seconds 2",
      /too few.* 2 hunts and 1 long run.* no failures/,
    )
  })
})
