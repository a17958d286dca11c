/** Tests the game's local backend: replaying a win on the student's own Raft, and recording wins. */
import { expect, test } from "vitest"
import * as z from "zod"
import { levels } from "../../../pages/game/levels/index.ts"
import type { GameRaft } from "../../../pages/game/game-state.ts"
import { replayOnRaft } from "../../../pages/game/trial.ts"
import { loadMutantRaft } from "../../../raft/loader/loader.ts"
import { raftMutants } from "../../../test-runner/bundle/load-mutants.ts"
import { skeletonOf } from "../../../course/skeletons.ts"
import { Clone, Terminal } from "../../helpers/clone.ts"
import { expectUsageError } from "../../helpers/run-here.ts"
import { levelOf, raftsFor, solutionOf } from "./games.ts"

const clone = new Clone()

/**
 * Starts `workshop play` in the clone.
 * @returns a function that sends a request as the game's page would; by default, with the level's solution
 */
async function serve() {
  const terminal = new Terminal(clone.start("play", "--no-open"))
  const address = await terminal.waitFor(/(http:\S+\/)play\.html/)

  return async (kind: string, level: string, moves = levelOf(level).solution ?? ""): Promise<unknown> => {
    const response = await fetch(`${address}api`, { method: "POST", body: JSON.stringify({ kind, level, moves }) })
    return await response.json()
  }
}

const verdict = z.object({ outcome: z.string(), text: z.string() })

test("the verdict follows the student's code: unwritten, right, flawed, throwing, endless, and right again", async () => {
  const post = await serve()
  const judge = async (level = "yesterdays-vote"): Promise<string> => {
    const { outcome, text } = verdict.parse(await post("yours", level))
    return `${outcome}: ${text}`
  }

  expect(await judge()).toMatch(/^undecided: You have not written `election` in project 7 yet/)
  expect(await judge("no-reply")).toMatch(/^undecided: This level is not about/)

  for (const name of ["03-planning", "04-the-log", "05-log-replication", "06-consensus", "07-leader-election"]) {
    clone.solve(name)
  }

  const holds = /^holds: Yours holds, because of your `election.olderTerm`\. In move 6, n1 does not count this vote/
  expect(await judge()).toMatch(holds)
  expect(await judge("late-post")).toMatch(/^holds: .* your `appendEntries`\. In move 5, n2 keeps B\.$/)

  const file = "projects/07-leader-election/index.ts"
  const solved = clone.read(file)

  const commitment = "projects/06-consensus/commitment.ts"
  clone.write(commitment, skeletonOf(commitment).replace(/return notImplemented\("step \(advance.*/, "return"))
  expect(await judge()).toMatch(/^undecided: Your Raft was not tried\. Your `commitment` in /)
  clone.solve("06-consensus")

  /** Replaces what the guard for messages from an older term returns. */
  const judgeWith = (olderTerm: string): Promise<string> => {
    clone.write(file, solved.replace(/\{ stop: true, effects: [^}]*\}/, olderTerm))
    return judge()
  }

  expect(await judgeWith("undefined")).toMatch(/^breaks: Yours breaks too, in move 6: n1 and n2 both lead term 2\./)
  expect(await judgeWith(`(() => { throw new Error("oops") })()`)).toMatch(/^breaks: .* n1 stops with an error: .*oops/)
  expect(await judgeWith("(() => { for (;;); })()")).toMatch(/^breaks: .* the time limit for infinite loops\.$/)
  expect(await judgeWith("{ stop: true }")).toMatch(holds)
})

test("only a real win is recorded, and only once", async () => {
  const post = await serve()

  expect(await post("won", "hasty-promise", "write to n1")).toEqual([])
  expect(await post("won", "anyone-can-lead", levelOf("hasty-promise").solution ?? "")).toEqual([])
  expect(await post("won", "hasty-promise", "write to n1; n2 times out; n2 asks n3")).toEqual([])
  expect(await post("won", "nonsense", "")).toEqual([])
  expect(await post("won", "hasty-promise")).toEqual(["hasty-promise"])
  expect(await post("won", "hasty-promise")).toEqual(["hasty-promise"])
})

test("an unknown level is a usage error that lists the levels", async () => {
  const list = levels.map(({ id }, i) => `${i + 1} ${id}`).join(" ")
  await expectUsageError("play nonsense", `nonsense: no such level. Expected a number or a name: guide ${list}`)
})

const variants = raftMutants().flatMap(({ stage, variants }) => variants.map((variant) => ({ stage, variant })))
const challenges = levels.filter(({ challenge, real }) => challenge && real === "reference")

test.each(variants)("$stage.n $variant.id is correct, so no challenge breaks it", async ({ stage, variant }) => {
  const raft = await loadMutantRaft(stage, variant)
  for (const level of challenges) {
    const { broken } = replayOnRaft(raft, level, await raftsFor(level), solutionOf(level))
    expect(broken, level.id).toBe(null)
  }
})

test("an error on the way to a level's first position is not overlooked", async () => {
  const level = levelOf("late-post")
  const raftPair = await raftsFor(level)

  const raft: GameRaft = {
    initialNode: (id, servers) => raftPair.real.initialNode(id, servers),
    step: (node, event) => {
      if (node.id === "n1" && event.type === "electionTimeout") expect.fail("oops")
      return raftPair.real.step(node, event)
    },
  }

  expect(replayOnRaft(raft, level, raftPair, solutionOf(level)).broken?.sentence).toBe("n1 stops with an error: oops")
})
