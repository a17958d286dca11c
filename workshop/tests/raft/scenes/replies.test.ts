import { expect, test } from "vitest"
import { describeRefusal } from "../../../game/reasons.ts"
import { paraphrase } from "../../../lab/page/descriptions.ts"
import { loadRaft } from "../../../raft/scenes/load-raft.ts"
import { applyFrames } from "../../../raft/scenes/replay.ts"
import { expectedAnswer } from "../../../raft/scenes/replies.ts"
import { courseScenes } from "../../../raft/scenes/saved-scenes.ts"
import { isYes, type Scene } from "../../../raft/scenes/scene.ts"

const { replay } = await loadRaft("solutions")

function exchangesIn({ servers, actions }: Pick<Scene, "servers" | "actions">) {
  const { initial, frames } = replay({ servers, actions, seed: 1 })
  return applyFrames(initial, frames, actions).flatMap(({ action, frame }, at, states) => {
    const request = action?.type === "deliver" ? action.message : undefined
    const node = states[at - 1]?.nodes.find(({ id }) => id === request?.to)
    const reply = frame?.sent[0]
    const isRequest = request?.type === "RequestVote" || request?.type === "AppendEntries"
    return isRequest && node && reply ? [{ request, node, reply }] : []
  })
}

test("the lab and the game give the same reason for a refusal, and the reply itself gives none", () => {
  const told = exchangesIn({ servers: 3, actions: "t1 V12 v21 t2 A12".split(" ") }).map(({ request, node, reply }) => [
    paraphrase(reply).text,
    expectedAnswer(request, node).why,
    describeRefusal(node, request),
  ])
  const why = "it is in term 2, and the message is from term 1"
  expect(told.at(-1)).toEqual(["No", `${why} (the paper's section 5.1)`, `n2 refuses: ${why}`])
})

test("in the course's scenes, our Raft always gives the expected answer", () => {
  const all = Object.values(courseScenes())
    .filter(({ raft }) => raft === "solutions")
    .flatMap(exchangesIn)
  expect(all.filter(({ reply }) => !isYes(reply)).length).toBeGreaterThan(10)
  expect(all.filter(({ request, node, reply }) => expectedAnswer(request, node).accepts !== isYes(reply))).toEqual([])
})
