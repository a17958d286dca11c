/** Answers the lab and the game, in the editor's frames, as their local server would. */
import { answerGame } from "../../game/backend.ts"
import { labBackend } from "../../lab/backend.ts"
import { recordTest } from "../../lab/record-test.ts"
import { newScene } from "../../raft/scenes/scene.ts"
import { takeUndecided } from "./undecided.ts"
import { studentCode } from "./working-copy.ts"

let lab: { readonly test: string | undefined; readonly backend: ReturnType<typeof labBackend> } | undefined
let codeAtLastRequest = ""

/** @param test  the id of the test that the lab shows, if it shows one */
export async function answerPage(request: unknown, test: string | undefined): Promise<unknown> {
  const [result] = await Promise.allSettled([answer(request, test)])

  const undecided = takeUndecided()
  if (undecided) {
    lab = undefined // it would remember the step as one that throws
    throw undecided
  }

  if (result.status === "rejected") throw result.reason
  return result.value
}

async function answer(request: unknown, test: string | undefined): Promise<unknown> {
  const gameAnswer = answerGame(request)
  if (gameAnswer) return await gameAnswer

  if (!lab || lab.test !== test) lab = { test, backend: backendFor(test) }

  const code = studentCode()
  if (code !== codeAtLastRequest) lab.backend.onSave()
  codeAtLastRequest = code

  return await lab.backend.handle(request)
}

function backendFor(test: string | undefined): ReturnType<typeof labBackend> {
  const scene = newScene(3)
  if (test === undefined) return labBackend({ scene, raft: "mine" })
  return labBackend({ scene, raft: "mine", test: (previous) => recordTest(test, {}, previous) })
}
