/** Pins how the lab and the game refuse sizes from outside, which could otherwise make them hang. */
import { expect, test } from "vitest"
import { withCleanUp } from "../../lib/clean-up.ts"
import { maxInputBytes } from "../../lib/limited-text.ts"
import { answerGame } from "../../game/backend.ts"
import { labBackend } from "../../lab/backend.ts"
import { serve } from "../../web/http-server.ts"
import { maxActions, parseActions } from "../../raft/scenes/notation.ts"
import { formatScene, fromLink, newScene, parseScene, toLink } from "../../raft/scenes/scene.ts"
import { refusalOf } from "../helpers/refusal.ts"
import { screen } from "../helpers/text.ts"

const scene = newScene(3)
const { handle } = labBackend({ scene })
const replay = { kind: "replay", raft: "reference", servers: 3, actions: "t1 V12 v21" }

const messageOf = (attempt: () => unknown): Promise<string> => refusalOf(attempt, Error)

test("an impossible number of servers is refused in a replay, a search and a file", async () => {
  const ofRequest = await messageOf(() => handle({ ...replay, servers: 8 }))
  const ofFile = await messageOf(() => parseScene(formatScene(newScene(8))))
  expect(screen([ofRequest, ofFile])).toMatchSnapshot()

  for (const servers of [3000, 0, 2.5]) {
    await expect(handle({ ...replay, servers })).rejects.toThrow(ofRequest)
    await expect(handle({ ...replay, kind: "search", seed: 1, servers })).rejects.toThrow(ofRequest)
    expect(() => parseScene(formatScene(newScene(servers)))).toThrow(ofFile)
  }
})

test("a run has a limited number of actions, and a note belongs to a whole step", async () => {
  const notes = [{ at: 0.5, text: "" }]

  expect(parseActions("t1 ".repeat(maxActions))).toHaveLength(maxActions)
  expect(await messageOf(() => parseActions("t1 ".repeat(maxActions + 1)))).toMatchSnapshot()
  expect(await messageOf(() => parseScene(formatScene({ ...scene, notes })))).toMatchSnapshot()
})

test("a short run that grows too large is refused, and the lab goes on working", async () => {
  const actions = `${replay.actions} p1:${"x".repeat(100_000)} ${"r1 ".repeat(3000)}`

  expect(await messageOf(() => handle({ ...replay, actions }))).toMatchSnapshot()
  expect(await handle(replay)).toHaveProperty("stepRecords.length", 3)
})

test("a huge file, link or request is refused", async () => {
  const huge = { ...scene, title: "x".repeat(maxInputBytes) }
  const link = await toLink(huge)

  expect(await messageOf(() => parseScene(formatScene(huge)))).toMatchSnapshot()
  expect(await messageOf(() => fromLink(link))).toMatchSnapshot()

  await withCleanUp(async (after) => {
    const { address } = await serve(after, { files: new Map(), handle, listenOptions: {}, preferredPort: 0 })
    const response = await fetch(`${address}api`, { method: "POST", body: formatScene(huge) })

    expect(response.ok).toBe(false)
    expect(await response.text()).toMatchSnapshot()
  })
})

test.each([
  ["moves", "write to n1;".repeat(1000)],
  ["voters", `elect n1 with${" n2".repeat(1000)}`],
])("a game with too many %s is refused", async (_, moves) => {
  const message = await messageOf(() => answerGame({ kind: "game", level: "1", moves }))
  expect(message.replace(/( n2){3,}/, " n2 n2 …")).toMatchSnapshot()
})
