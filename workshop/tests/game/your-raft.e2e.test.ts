/** Tests the game's local backend: replaying a win on the student's own Raft, and recording wins. */
import { expect, test } from "vitest"
import * as z from "zod"
import { levels } from "../../game/levels/index.ts"
import type { GameRaft } from "../../game/game-state.ts"
import { replayOnRaft } from "../../game/trial.ts"
import { loadMutantRaft } from "../../raft/loader/loader.ts"
import { raftMutants } from "../../test-runner/bundle/load-mutants.ts"
import { skeletonOf } from "../../course/skeletons.ts"
import { parseStages } from "../../course/stages.ts"
import { Clone, Terminal } from "../helpers/clone.ts"
import { expectUsageError } from "../helpers/run-here.ts"
import { studentFile } from "../helpers/student-work.ts"
import { replaced } from "../helpers/text.ts"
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

test("a student wins a level, and its verdict follows their code: unwritten, right, flawed, throwing, endless", async () => {
  const post = await serve()

  // Only a real win is recorded, and only once.
  expect(await post("won", "hasty-promise", "write to n1")).toEqual([])
  expect(await post("won", "anyone-can-lead", levelOf("hasty-promise").solution ?? "")).toEqual([])
  expect(await post("won", "hasty-promise", "write to n1; n2 times out; n2 asks n3")).toEqual([])
  expect(await post("won", "nonsense", "")).toEqual([])
  expect(await post("won", "hasty-promise")).toEqual(["hasty-promise"])
  expect(await post("won", "hasty-promise")).toEqual(["hasty-promise"])

  const judge = async (level = "yesterdays-vote"): Promise<string> => {
    const { outcome, text } = verdict.parse(await post("yours", level))
    return `${outcome}: ${text}`
  }

  expect(await judge()).toMatch(/^undecided: .*`election`.*project 7/)
  expect(await judge("no-reply")).toMatch(/^undecided: .*`step`/)

  for (const { name } of parseStages("3-7")) clone.copyStudentWork(name)
  expect(await judge()).toMatch(/^holds: .*`election.terms`.*move 6, n1/)
  expect(await judge("late-post")).toMatch(/^holds: .*`appendEntries`.*move 5, n2/)

  const commitment = "projects/06-consensus/commitment.ts"
  clone.write(commitment, replaced(skeletonOf(commitment), /return notImplemented\("step \(advance.*/, "return"))
  expect(await judge()).toMatch(/^undecided: .*`commitment`/)
  clone.copyStudentWork("06-consensus")

  /** Replaces what the guard returns for a message from an older term. */
  const judgeWith = (result: string): Promise<string> => {
    const file = "projects/07-leader-election/index.ts"
    clone.write(file, replaced(studentFile(file), "{ stop: true }", result))
    return judge()
  }

  expect(await judgeWith("undefined")).toMatch(/^breaks: .*move 6\b.* n1 .* n2 .*term 2/)
  expect(await judgeWith(`(() => { throw new Error("oops") })()`)).toMatch(/^breaks: .* n1 .*oops/)
  expect(await judgeWith("(() => { for (;;); })()")).toMatch(/^breaks: .*two seconds/)
})

test("an unknown level is a usage error that lists the levels", async () => {
  const list = levels.map(({ id }, i) => `${i + 1} ${id}`).join(" ")
  await expectUsageError("play nonsense", new RegExp(`nonsense: .* guide ${list}`))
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

  expect(replayOnRaft(raft, level, raftPair, solutionOf(level)).broken?.sentence).toMatch(/^n1 .*oops$/)
})
