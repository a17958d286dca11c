/**
 * Tests that each level of the game can be won in the advertised number of moves and no sooner, and only because of its
 * flaw.
 */
import { describe, expect, test } from "vitest"
import { playGame, sceneOf } from "../../game/game.ts"
import { guide, lessons, movesBefore } from "../../game/guide.ts"
import { anyHarmIn, type Goal } from "../../game/harm.ts"
import { fewestMovesOf, startOf } from "../../game/level.ts"
import { levels } from "../../game/levels/index.ts"
import { formatMove, formatMoves, parseMoves, moveTypeOf } from "../../game/moves.ts"
import { puzzleOf } from "../../game/next-move.ts"
import { offeredMoves } from "../../game/offers.ts"
import { play, playAll } from "../../game/play.ts"
import type { GameState } from "../../game/game-state.ts"
import { describeMoveFailure } from "../../game/sentences.ts"
import { solve } from "../../game/solve.ts"
import { sentencesIn } from "../../game/narration.ts"
import { replayOnRaft } from "../../game/trial.ts"
import { formatScene, parseScene } from "../../raft/scenes/scene.ts"
import { gameOf, replayInLab, isSame, levelOf, raftsFor, solutionOf } from "./games.ts"

test("the ids, which are in people's addresses, and the lengths of the shortest wins stay as they are", () => {
  expect(Object.fromEntries(levels.map((level) => [level.id, fewestMovesOf(level)]))).toEqual({
    "hasty-promise": 2,
    "anyone-can-lead": 3,
    "vote-often": 4,
    echo: 3,
    "old-king": 5,
    "longest-log": 6,
    "close-enough": 5,
    "yesterdays-vote": 6,
    "yes-to-what": 4,
    "no-reply": null,
    "late-post": 6,
    "figure-8": 9,
    "old-news": 4,
    "first-day": 5,
    "two-majorities": 5,
  })
})

test("each level has its own goal and its own sentence of victory, which names the project with its rule", () => {
  const texts = levels.flatMap(({ task, victory }) => [task, victory])
  expect(new Set(texts).size).toBe(texts.length)

  for (const { victory, decidedIn } of levels) {
    expect(victory).toMatch(new RegExp(`^[^.]*project ${decidedIn?.project ?? 7}\\b[^.]*\\.$`))
  }
})

const properties: Readonly<Record<Goal, string>> = {
  "two leaders": "Election Safety",
  "lost write": "Leader Completeness",
  disagreement: "State Machine Safety",
  "stale read": "Fresh Reads",
}

describe.each(levels.filter(({ solution }) => solution !== null))("$id", (level) => {
  const moves = solutionOf(level)

  test("the solution consists of offered moves, shows the flaw, and wins with its last move", async () => {
    const { narrations, refused, harm } = playGame(level, await raftsFor(level), moves)

    expect(narrations).toHaveLength(moves.length)
    expect(refused).toBeNull()
    expect(harm).not.toBeNull()

    for (const { move, before } of narrations) {
      expect(offeredMoves(before, level.moveTypes).map(formatMove)).toContain(move)
    }

    expect(narrations.flatMap(sentencesIn).map(({ kind }) => kind)).toContain("flaw")
  })

  test("there is no shorter win", async () => {
    const { flawed } = await raftsFor(level)
    const start = startOf(level, flawed)

    // In a new cluster, all first moves are the same but for the servers' names. Trying only one saves many seconds.
    const opening = level.start === "" ? moves.slice(0, 1) : []
    const useful = offeredMoves(start, level.moveTypes).filter(
      (move) => !isSame(play(flawed, start, move).after, start),
    )

    for (const first of opening) expect(new Set(useful.map(moveTypeOf))).toEqual(new Set([moveTypeOf(first)]))

    const from = playAll(flawed, start, opening).at(-1)?.after ?? start
    const depth = moves.length - opening.length - 1
    expect(solve(puzzleOf(level, flawed), from, { depth })).toEqual({ kind: "none" })
  })

  test("the solution does real Raft no harm, and there is a step that saves it", async () => {
    const raftPair = await raftsFor(level)
    const { broken, turningPoint } = replayOnRaft(raftPair.real, level, raftPair, moves)

    expect(broken).toBe(null)
    expect(turningPoint).not.toBeNull()
  })

  test("the solution wins in the lab too, and only on the flawed Raft", async () => {
    const raftPair = await raftsFor(level)
    const scene = sceneOf(level, raftPair, moves)
    expect(parseScene(formatScene(scene))).toEqual(scene)

    const { impossible, nodes, broken } = await replayInLab(scene, level.raft)
    expect(impossible).toEqual([])
    expect(nodes).toEqual(playGame(level, raftPair, moves).gameState.nodes)
    expect(broken).toContain(properties[level.goal])

    const onRealRaft = await replayInLab(scene, level.real)
    expect(onRealRaft.broken).toEqual([])
  })
})

test("the search does find a win, and says when it has given up", async () => {
  const level = levelOf("anyone-can-lead")
  const { flawed } = await raftsFor(level)
  const puzzle = puzzleOf(level, flawed)
  const start = startOf(level, flawed)

  expect(solve(puzzle, start, { depth: 9 })).toMatchObject({ kind: "win", moves: { length: 3 } })
  expect(solve(puzzle, start, { depth: 9, tries: 5 })).toEqual({ kind: "unknown" })
})

test("the level without a solution has no harm of any kind within six moves", async () => {
  const level = levelOf("no-reply")
  const { flawed: raft } = await raftsFor(level)
  const puzzle = { ...puzzleOf(level, raft), isWon: (gameState: GameState) => anyHarmIn(gameState) !== null }

  const found = solve(puzzle, startOf(level, raft), { depth: 6 })

  expect(found).toEqual({ kind: "none" })
})

test("only a level without a solution has a right claim, and just one", () => {
  for (const { id, solution, claims = [] } of levels) {
    expect(claims.filter(({ isRight }) => isRight).length, id).toEqual(solution === null ? 1 : 0)
  }
})

test("the guided round's moves are offered, and accepted or refused as its lessons say", async () => {
  for (const [i, { move, isRefused }] of lessons.entries()) {
    const { gameState } = await gameOf(guide, movesBefore(i))
    expect(offeredMoves(gameState, guide.moveTypes).map(formatMove)).toContain(move)

    const { narrations, refused } = await gameOf(guide, movesBefore(i + 1))
    if (isRefused) {
      expect(refused?.move).toBe(move)
    } else {
      expect(refused).toBeNull()
      expect(narrations.at(-1)?.move).toBe(move)
    }
  }
})

test("an address cannot use a move that the level does not offer, but may name voters in any order", async () => {
  const outcome = async (id: string, moves: string) => {
    const { refused } = await gameOf(levelOf(id), moves)
    return refused && sentencesIn(refused)[0]?.text
  }

  const refusal = describeMoveFailure({ kind: "not in this level" }, (await gameOf(levelOf("old-news"), "")).gameState)
  expect(await outcome("hasty-promise", "restart n1")).toBe(refusal)
  expect(await outcome("hasty-promise", "elect n2 with n1 n3")).toBe(refusal)
  expect(await outcome("old-news", "read from n1 with n2 n3")).toBe(refusal)

  const grown = "n1 adds servers; n1 copies to n4; n1 copies to n5; n1 copies to n4"
  expect(await outcome("two-majorities", `${grown}; elect n4 with n5 n1`)).toBeNull()
})

describe("the written form", () => {
  test("every offered move can be written and read back", async () => {
    const kinds = new Set<string>()
    for (const level of levels) {
      const { narrations } = await gameOf(level, level.solution ?? "")
      for (const { after } of narrations) {
        const moves = offeredMoves(after, level.moveTypes)
        expect(parseMoves(formatMoves(moves))).toEqual(moves)

        for (const { kind } of moves) kinds.add(kind)
      }
    }

    expect([...kinds].toSorted().join(" ")).toBe(
      "addServers deliver elect read replicate requestVote restart timeout write",
    )
  })

  test.each([
    ["  Elect N1 with n2, and n3. ", "elect n1 with n2 n3"],
    ["n1 wins with n2", "elect n1 with n2"],
    ["n1-copies-to-n2-hold-reply", "n1 copies to n2, hold reply"],
    ["write to n1\r\n\r\ndeliver;", "write to n1; deliver"],
    [" ; ", ""],
  ])("%j is read as %j", (text, meant) => {
    expect(formatMoves(parseMoves(text))).toBe(meant)
  })

  test.each(["elect n1", "n1 copies n2", "write to n10", "n1 asks n2, hold", "read from n1 with", "?"])(
    "the error for %j quotes it",
    (text) => {
      expect(() => parseMoves(`deliver; ${text} ; nonsense`)).toThrow(`“${text}”`)
    },
  )
})
