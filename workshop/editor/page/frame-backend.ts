/** Is to the lab and the game in the editor's frames what their local server is elsewhere. */
import { newScene, raftForStudent } from "../../raft/scenes/scene.ts"
import { messageOf } from "../../web/page/common.ts"
import type { EditorForFrames } from "../../web/page/editor-frame.ts"
import type { Texts } from "../protocol.ts"
import type { FramedPage } from "./loading/frames.ts"
import type { TaskRunner } from "./task-runner.ts"
import { withCommandName } from "../command-names.ts"

export interface LabPage extends FramedPage {
  /** A scene or a test. Default: what the address names, or else free play. */
  readonly name?: string | undefined
}

type LabSetup = EditorForFrames["lab"] & { readonly test: string | undefined }

const freePlay: LabSetup = { scene: newScene(3), raft: "mine", hasTest: false, test: undefined }

export class FrameBackend {
  lab = freePlay

  /** The page that `lab` is set up for. */
  #page: LabPage | undefined
  readonly #runner: TaskRunner
  readonly #listeners: (() => void)[] = []

  constructor(runner: TaskRunner) {
    this.#runner = runner
  }

  /** @throws Error if there is no such scene */
  async setUpLab(page: LabPage): Promise<void> {
    if (page === this.#page) return

    this.lab = await this.#setupFor(page.name)
    this.#page = page
  }

  async #setupFor(name: string | undefined): Promise<LabSetup> {
    const isTest = /^\d+[a-z]\.\d+$/.test(name ?? "")
    if (name === undefined || isTest) return { ...freePlay, hasTest: isTest, test: name }

    const scene = await this.#runner.run({ kind: "scene", name })
    return { ...freePlay, scene, raft: raftForStudent(scene) }
  }

  async answer(request: unknown): ReturnType<EditorForFrames["answer"]> {
    try {
      return { response: await this.#runner.run({ kind: "page", request, test: this.lab.test }) }
    } catch (error) {
      return { error: withCommandName(messageOf(error)) }
    }
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** The frames run the code that was last tested, so one can step through the lab with a line half typed. */
  useCode(testedCode: Texts | undefined): void {
    if (testedCode === this.#runner.pinnedCode) return

    this.#runner.pinnedCode = testedCode
    for (const listener of this.#listeners) listener()
  }
}
