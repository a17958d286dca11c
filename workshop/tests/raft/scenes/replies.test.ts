/**
 * Tests the reasons that the lab and the game give for a server's reply. Actions such as `t1` (n1 times out) and `V12`
 * (n2 gets n1's RequestVote) are explained in `workshop/raft/scenes/notation.ts`.
 */
import { expect, test } from "vitest"
import { describeRefusal } from "../../../game/reasons.ts"
import { shownMessage } from "../../../web/board/message.ts"
import { loadLabRaft } from "../../../raft/scenes/load-raft.ts"
import { statesFromRecords } from "../../../raft/scenes/replay.ts"
import { expectedReply } from "../../../raft/scenes/replies.ts"
import { courseScenes } from "../../../raft/scenes/saved-scenes.ts"
import { isYes, type Scene } from "../../../raft/scenes/scene.ts"
import { parseActions } from "../../../raft/scenes/notation.ts"

const { replay } = await loadLabRaft("reference")

/** Replays a scene, and returns each request with its reply and the state in which its receiver was. */
function exchangesIn({ servers, actions }: Pick<Scene, "servers" | "actions">) {
  const { initial, stepRecords } = replay({ servers, actions })
  const states = statesFromRecords(initial, stepRecords, actions)
  const exchanges = []

  for (const [i, { action, stepRecord }] of states.entries()) {
    const request = action?.type === "deliver" ? action.message : undefined
    if (request?.type !== "RequestVote" && request?.type !== "AppendEntries") continue

    const node = states[i - 1]?.nodes.find(({ id }) => id === request.to)
    const reply = stepRecord?.sent[0]
    if (node && reply) exchanges.push({ request, node, reply })
  }

  return exchanges
}

test("the lab and the game give the same reason for a refusal, and the reply itself gives none", () => {
  // n1 wins term 1, n2 begins term 2, and then n1's heartbeat reaches n2.
  const exchanges = exchangesIn({ servers: 3, actions: parseActions("t1 V12 v21 t2 A12") })
  const { request, node, reply } = exchanges.at(-1) ?? expect.fail("no request was answered")
  const { why } = expectedReply(request, node)

  expect(shownMessage(reply).words).toEqual(["No"])
  expect(why).toMatch(/term 2.*term 1/)
  expect(describeRefusal(node, request)).toContain(why)
})

test("in the course's scenes, the reference Raft always gives the expected answer", () => {
  const all = Object.values(courseScenes())
    .filter(({ raft }) => raft === "reference")
    .flatMap(exchangesIn)

  expect(all.filter(({ reply }) => !isYes(reply)).length).toBeGreaterThan(10)
  expect(all.filter(({ request, node, reply }) => expectedReply(request, node).accepts !== isYes(reply))).toEqual([])
})
