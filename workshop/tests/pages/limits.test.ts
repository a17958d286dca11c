/** Tests that sizes from outside are refused before they can hang the lab or the game. */
import { expect, test } from "vitest"
import { withCleanUp } from "../../lib/clean-up.ts"
import { maxInputBytes } from "../../lib/limited-text.ts"
import { answerGame } from "../../pages/game/backend.ts"
import { labBackend } from "../../pages/lab/backend.ts"
import { serve } from "../../pages/shared/http-server.ts"
import { maxActions, parseActions } from "../../raft/scenes/notation.ts"
import { formatScene, fromLink, newScene, parseScene, toLink } from "../../raft/scenes/scene.ts"

const scene = newScene(3)
const { handle } = labBackend({ scene })
const replay = { kind: "replay", raft: "reference", servers: 3, actions: "t1 V12 v21" }

test.each([3000, 0, 2.5])("%d servers are refused in a replay, a search and a file", async (servers) => {
  await expect(handle({ ...replay, servers })).rejects.toThrow("2 to 7 servers")
  await expect(handle({ ...replay, kind: "search", seed: 1, servers })).rejects.toThrow("2 to 7 servers")
  expect(() => parseScene(formatScene(newScene(servers)))).toThrow("2 to 7 servers")
})

test("a run has a limited number of actions, and a note belongs to a whole step", () => {
  expect(parseActions("t1 ".repeat(maxActions))).toHaveLength(maxActions)
  expect(() => parseActions("t1 ".repeat(maxActions + 1))).toThrow("at most 10000")
  expect(() => parseScene(formatScene({ ...scene, notes: [{ at: 0.5, text: "" }] }))).toThrow("a step's number")
})

test("a short run that grows too large is refused, and the lab goes on working", async () => {
  const actions = `${replay.actions} p1:${"x".repeat(100_000)} ${"r1 ".repeat(3000)}`
  await expect(handle({ ...replay, actions })).rejects.toThrow("too large for the lab")
  expect(await handle(replay)).toHaveProperty("stepRecords.length", 3)
})

test("a huge file, link or request is refused", async () => {
  const huge = { ...scene, title: "x".repeat(maxInputBytes) }
  expect(() => parseScene(formatScene(huge))).toThrow("at most 2 MB")
  await expect(fromLink(await toLink(huge))).rejects.toThrow("link is too large")

  await withCleanUp(async (after) => {
    const { address } = await serve(after, { files: new Map(), handle, listenOptions: {}, preferredPort: 0 })
    const response = await fetch(`${address}api`, { method: "POST", body: formatScene(huge) })
    expect(await response.text()).toContain("request is too large")
  })
})

test.each([
  ["at most 200", "write to n1;".repeat(1000)],
  ["is not a move", `elect n1 with${" n2".repeat(1000)}`],
])("an oversized game gets “%s”", async (message, moves) => {
  await expect(answerGame({ kind: "game", level: "1", moves })).rejects.toThrow(message)
})
