/** The state of the editor's page, and everything that a student can do on it. */
import { folder, type Stage } from "../../course/stages.ts"
import type { Location } from "../../lib/location.ts"
import { newScene, raftForStudent } from "../../raft/scenes/scene.ts"
import { messageOf } from "../../pages/shared/page/common.ts"
import type { EditorForFrames } from "../../pages/shared/page/editor-frame.ts"
import type { Command } from "../commands.ts"
import { editorStage, isEditable, stageAfter, stageOfFile } from "../projects.ts"
import type { Experiment, Texts } from "../protocol.ts"
import { CommandRunner } from "./command-runner.ts"
import { data, sectionAt } from "./data.ts"
import { TaskRunner } from "./task-runner.ts"
import { TestWatcher } from "./test-watcher.ts"
import { TypeChecker } from "./type-checker.ts"
import { Work } from "./work.ts"

export type Pane = "lesson" | "lab" | "game"

/**
 * A page in one of the frames. Each request gets a new object, so that asking for the same page again has an effect.
 */
export interface FramedPage {
  /** Relative to the front page. */
  readonly address: string
}

type LabSetup = EditorForFrames["lab"] & { readonly test: string | undefined }

const freePlay: LabSetup = { scene: newScene(3), raft: "mine", hasTest: false, test: undefined }

interface EditorState {
  readonly stage: Stage
  /** The file in the editor, and the line to show. Like a `FramedPage`, it is a new object for each request. */
  readonly shown: Location
  readonly pane: Pane
  /** A narrow screen has room for either the pane or the code. */
  readonly isCodeInFront: boolean
  readonly frames: Readonly<Partial<Record<Pane, FramedPage>>>
  readonly lab: LabSetup
  readonly panel: "tests" | "output"
  /** Whether the results get most of the room that they share with the code. */
  readonly areResultsLarge: boolean
  readonly notice: string | undefined
}

/** The props of a view that shows the session. */
export interface SessionProps {
  readonly session: EditorSession
}

/** How long the student must pause before the tests run. */
const pauseMs = 400

export const lastProjectPath = ".workshop/last-project"
export const bookmarkPath = ({ n }: Stage): string => `.workshop/bookmarks/${n}`
const experimentPath = ({ id }: Experiment): string => `.workshop/experiments/${id}`

export class EditorSession {
  state: EditorState
  readonly work = new Work(data.skeletons, () => this.#onForeignChange())
  readonly types = new TypeChecker(this.work)
  readonly tests: TestWatcher
  readonly commands: CommandRunner
  /** How often another tab has changed the code. */
  foreignChanges = 0

  readonly #draw: () => void
  /** Answers the lab and the game. */
  readonly #pages = new TaskRunner(this.work)
  readonly #changeListeners = new Map<Window, () => void>()
  #areFramesOutdated = false
  #pause: ReturnType<typeof setTimeout> | undefined

  constructor(stage: Stage, draw: () => void) {
    this.#draw = draw
    this.tests = new TestWatcher(this.work, this.types, draw)
    this.commands = new CommandRunner(this.work, draw)

    const nothingOpen = { frames: {}, areResultsLarge: false, lab: freePlay, notice: undefined }
    this.state = { stage, shown: { file: "" }, pane: "lesson", isCodeInFront: false, panel: "tests", ...nothingOpen }
  }

  set(changes: Partial<EditorState>): void {
    this.state = { ...this.state, ...changes }
    this.#draw()
  }

  /** @param lesson  the page to show. Default: the section that the student was reading last */
  openProject(stage: Stage, lesson = this.work.text(bookmarkPath(stage)) ?? `${folder("projects", stage)}/`): void {
    const [file = ""] = this.filesOf(stage)
    this.set({ stage, shown: { file }, panel: "tests", isCodeInFront: false, areResultsLarge: false })
    this.showPage("lesson", lesson)

    this.work.write(lastProjectPath, String(stage.n))
    if (location.hash !== `#${stage.n}`) history.pushState(null, "", `#${stage.n}`)

    clearTimeout(this.#pause)
    this.tests.open(stage)
  }

  /** The files that a project's tabs offer: first those with something to write, and last the contract. */
  filesOf(stage: Stage): readonly string[] {
    const own = Object.keys(this.work.sources).filter((path) => stageOfFile(path) === stage && isEditable(path))
    const hasStubs = (path: string): number => Number(data.skeletons[path]?.includes("notImplemented(") === true)
    return [...own.toSorted((a, b) => hasStubs(b) - hasStubs(a)), `${folder("projects", stage)}/contract.ts`]
  }

  showPane(pane: Pane): void {
    if (this.state.frames[pane]) this.set({ pane, isCodeInFront: false })
    else this.showPage(pane, pane === "lab" ? "lab/index.html" : "lab/play.html")

    this.#updateFrames()
  }

  /** Brings the code to the front, and gives it the focus. */
  showCode(): void {
    this.show({ file: this.state.shown.file })
  }

  showPage(pane: Pane, address: string, lab = freePlay): void {
    const frames = { ...this.state.frames, [pane]: { address } }
    this.set({ pane, frames, isCodeInFront: false, ...(pane === "lab" && { lab }) })
  }

  /** Whether `show` has anything to show for this file. */
  canShow({ file }: Location): boolean {
    return this.work.text(file) !== undefined || Object.hasOwn(data.headings, file)
  }

  /** Shows a line of a source file in the editor, or the section of a lesson that has this line. */
  show(location: Location, anchor?: string): void {
    const { file } = location
    if (!Object.hasOwn(data.headings, file)) {
      this.set({ shown: { ...location }, isCodeInFront: true, areResultsLarge: false })
      return
    }

    const page = file.replace(/README\.md$/, "").replace(/\.md$/, ".html")
    const section = anchor ?? sectionAt(location)?.anchor ?? ""
    this.showPage("lesson", `${page}#${section}`)
  }

  edit(texts: Texts): void {
    for (const [path, text] of Object.entries(texts)) this.work.write(path, text)
    this.#onCodeChanged()
  }

  #onForeignChange(): void {
    this.foreignChanges++
    this.#onCodeChanged()
  }

  #onCodeChanged(): void {
    this.#areFramesOutdated = true
    this.tests.invalidate()
    this.commands.markOutdated()
    this.#showTests()

    clearTimeout(this.#pause)
    this.#pause = setTimeout(() => {
      void this.tests.run(this.state.stage)
      this.#updateFrames()
    }, pauseMs)
  }

  hasDone(experiment: Experiment): boolean {
    return this.work.text(experimentPath(experiment)) !== undefined
  }

  markDone(experiment: Experiment): void {
    this.work.write(experimentPath(experiment), "done")
    this.#draw()
  }

  /** @param text  the command as the student has seen it */
  async run(command: Command, text: string): Promise<void> {
    switch (command.kind) {
      case "watch":
        this.#watch(command.project)
        return
      case "next":
        this.#goOn()
        return
      case "play":
        this.showPage("game", `lab/play.html#${command.level ?? ""}`)
        return
      case "lab":
        await this.#openLab(command.name)
        return
      default:
        this.set({ panel: "output", isCodeInFront: true, areResultsLarge: true })
        await this.commands.run(command, text)
    }
  }

  #watch(project: number): void {
    const stage = editorStage(project) ?? this.state.stage
    if (stage === this.state.stage) void this.tests.run(stage)
    else this.openProject(stage)

    this.#showTests()
    this.set({ isCodeInFront: true })
  }

  /** A command's output has needed more room than the tests do. */
  #showTests(): void {
    const { panel, areResultsLarge } = this.state
    this.set({ panel: "tests", areResultsLarge: areResultsLarge && panel === "tests" })
  }

  #goOn(): void {
    const next = stageAfter(this.state.stage, this.tests.state.doneProjects)
    if (next) this.openProject(next)
    else document.getElementById("download")?.showPopover()
  }

  async #openLab(name: string | undefined): Promise<void> {
    const address = "lab/index.html"
    const isTest = /^\d+[a-z]\.\d+$/.test(name ?? "")
    if (name === undefined || isTest) {
      this.showPage("lab", address, { ...freePlay, hasTest: isTest, test: name })
      return
    }

    try {
      const scene = await this.#pages.run({ kind: "scene", name })
      this.showPage("lab", address, { ...freePlay, scene, raft: raftForStudent(scene) })
    } catch (error) {
      this.set({ notice: messageOf(error) })
    }
  }

  /** What the lab and the game need from the editor: see `pages/shared/page/editor-frame.ts`. */
  async answer(request: unknown): ReturnType<EditorForFrames["answer"]> {
    try {
      return { response: await this.#pages.run({ kind: "page", request, test: this.state.lab.test }) }
    } catch (error) {
      return { error: messageOf(error) }
    }
  }

  onChange(frame: Window, listener: () => void): void {
    this.#changeListeners.set(frame, listener)
    frame.addEventListener("pagehide", () => this.#changeListeners.delete(frame))
  }

  /** The lab and the game run the changed code only when one of them is in view, so they don't slow down the tests. */
  #updateFrames(): void {
    if (!this.#areFramesOutdated || this.state.pane === "lesson") return

    this.#areFramesOutdated = false
    for (const listener of this.#changeListeners.values()) listener()
  }
}
