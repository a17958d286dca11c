/** The state of the editor's page, and everything that a student can do on it. */
import { folder, planningStage, type Stage } from "../../course/stages.ts"
import { isSame } from "../../lib/is-same.ts"
import type { Location } from "../../lib/location.ts"
import { messageOf } from "../../web/page/common.ts"
import type { Command } from "../commands.ts"
import {
  editorStage,
  gamePath,
  isEditable,
  labPath,
  pageOfDocument,
  stageAfter,
  stageOfFile,
} from "../../course/editor-projects.ts"
import type { Experiment, Position, Texts } from "../protocol.ts"
import type { BookCopy } from "./book-copy.ts"
import { CommandRunner } from "./command-runner.ts"
import { data, sectionAt } from "./data.ts"
import { FrameBackend, type LabPage } from "./frame-backend.ts"
import { Frames, pathOf, type FramedPage, type Pane } from "./loading/frames.ts"
import { Loader } from "./loading/loader.ts"
import { Split } from "./split.ts"
import { TaskRunner } from "./task-runner.ts"
import { TestWatcher } from "./test-watcher.ts"
import { TypeChecker } from "./type-checker.ts"
import { Work } from "./work.ts"

export type ResultsPanel = "tests" | "console" | "output"

/** What the browser's Back button restores, besides the project, which is in the address. */
export interface HistoryEntry {
  /** The file in the editor, and where to put the cursor. Like a `FramedPage`, it is a new object for each request. */
  readonly shown: Location & Partial<Position>
  /** The places from which the student has gone to a definition, the latest last. */
  readonly jumps: readonly Position[]
  readonly pane: Pane
  readonly lesson: FramedPage
  readonly lab: LabPage
  readonly game: FramedPage
  /** A narrow screen has room for either the pane or the code. */
  readonly isCodeInFront: boolean
}

interface EditorState extends HistoryEntry {
  readonly stage: Stage
  readonly panel: ResultsPanel
  readonly notice: string | undefined
}

/** The props of a view that shows the session. */
export interface SessionProps {
  readonly session: EditorSession
}

/** In a window of 1280 by 720 pixels, these leave the code 22 rows of 90 characters. A phone wraps its results. */
const defaultPercent = { lesson: 40, code: matchMedia("(width < 34rem)").matches ? 55 : 66 }

const lastProjectPath = ".workshop/last-project"
export const bookmarkPath = ({ n }: Stage): string => `.workshop/bookmarks/${n}`
const experimentPath = ({ id }: Experiment): string => `.workshop/experiments/${id}`

const stageInAddress = (): Stage | undefined => editorStage(Number(location.hash.slice(1)))

const isSamePage = (a: FramedPage, b: FramedPage): boolean => pathOf(a.address) === pathOf(b.address)

export class EditorSession {
  state: EditorState
  readonly #draw: () => void
  readonly #bookCopy: BookCopy | undefined
  readonly #redraw = (): void => this.set({})

  readonly work = new Work(data.skeletons, {
    onForeignChange: (paths) => this.#onForeignChange(paths),
    onStored: (path) => this.#bookCopy?.onStored(path),
  })
  readonly loader = new Loader(this.#redraw)
  readonly frames = new Frames(this.loader)
  readonly types = new TypeChecker(this.work)
  readonly tests = new TestWatcher(this.work, new TaskRunner(this.work, this.loader), this.types, this.#redraw)
  readonly commands = new CommandRunner(new TaskRunner(this.work, this.loader), this.#redraw)
  readonly backend = new FrameBackend(new TaskRunner(this.work, this.loader))
  /** The lesson beside the code, and the code above its results. */
  readonly columns = new Split("columns", defaultPercent.lesson, this.work, this.#redraw)
  readonly rows = new Split("rows", defaultPercent.code, this.work, this.#redraw)
  /** How often another tab has changed each file, by its path. */
  readonly foreignChanges = new Map<string, number>()

  /** The page that each project's lesson was at when the student left it. */
  readonly #lessons = new Map<Stage, FramedPage>()
  /** Whether a jump to a definition has made the history's current entry. */
  #isAtJump = false

  /** @param bookCopy  set if `workshop book` serves the page */
  constructor(defaultStage: Stage, draw: () => void, bookCopy: BookCopy | undefined) {
    this.#draw = draw
    this.#bookCopy = bookCopy

    const stage = stageInAddress() ?? editorStage(Number(this.work.text(lastProjectPath))) ?? defaultStage
    this.state = { ...this.#startOf(stage), lab: { address: labPath }, game: { address: gamePath }, notice: undefined }
  }

  /** Shows the project, and loads in the background whatever its tests do not need. */
  async start(beforeReload: HistoryEntry | null): Promise<void> {
    this.#enter(this.state.stage)
    this.restore(beforeReload)
    this.#saveEntry()

    const typeChecker = await this.loader.typeChecker
    void this.frames.loadAll()
    await this.types.start(typeChecker)
    await this.tests.listTypeProblems()
  }

  set(changes: Partial<EditorState>): void {
    this.state = { ...this.state, ...changes }

    // The lab and the game run changed code only while one of them is in view, so that they don't slow down the tests.
    if (this.state.pane !== "lesson") this.backend.useCode(this.tests.state.testedCode)
    this.#draw()
  }

  /** Makes a change that the browser's Back button undoes. */
  #navigate(change: () => void, leftAt?: Position): void {
    this.#saveEntry(leftAt)
    history.pushState(null, "")
    this.#isAtJump = leftAt !== undefined
    change()
    this.#saveEntry()
  }

  #saveEntry(position?: Position): void {
    const { stage, shown, jumps, pane, lesson, lab, game, isCodeInFront } = this.state
    const pages = { pane, lesson, lab, game }
    const entry: HistoryEntry = { shown: position ?? { file: shown.file }, jumps, ...pages, isCodeInFront }
    history.replaceState(entry, "", `#${stage.n}`)
  }

  /** @param entry  `null` if the student has typed the address */
  restore(entry: HistoryEntry | null): void {
    const stage = stageInAddress()
    if (stage && stage !== this.state.stage) this.#enter(stage)

    this.#isAtJump = false
    if (!entry || !this.canShow(entry.shown)) return

    // The student has probably read on since, so a lesson that is open already stays where it is.
    const { lesson } = isSamePage(entry.lesson, this.state.lesson) ? this.state : entry

    // An equal page must stay the same object, or its frame would begin again.
    const { lab } = isSame(entry.lab, this.state.lab) ? this.state : entry
    const { game } = isSame(entry.game, this.state.game) ? this.state : entry
    this.set({ ...entry, lesson, lab, game })
  }

  /** @param address  the lesson's page to show. Default: where the student was reading last */
  openProject(stage: Stage, address?: string): void {
    if (address !== undefined) this.#lessons.set(stage, { address })
    this.#navigate(() => this.#enter(stage))
  }

  #enter(stage: Stage): void {
    this.#lessons.set(this.state.stage, this.state.lesson)
    this.set(this.#startOf(stage))

    this.work.write(lastProjectPath, String(stage.n))
    this.tests.open(stage)
  }

  #startOf(stage: Stage) {
    const [file = ""] = this.filesOf(stage)
    const address = this.work.text(bookmarkPath(stage)) ?? `${folder("projects", stage)}/`
    const lesson = this.#lessons.get(stage) ?? { address }

    return { stage, lesson, shown: { file }, jumps: [], pane: "lesson", panel: "tests", isCodeInFront: false } as const
  }

  /** The files that a project's tabs offer: first those with something to write, and last the contract. */
  filesOf(stage: Stage): readonly string[] {
    const own = Object.keys(this.work.sources).filter((path) => stageOfFile(path) === stage && isEditable(path))
    const hasStubs = (path: string): number => Number(data.skeletons[path]?.includes("notImplemented(") === true)
    return [...own.toSorted((a, b) => hasStubs(b) - hasStubs(a)), `${folder("projects", stage)}/contract.ts`]
  }

  /** @param address  the page to open in the pane. Default: it stays as it was */
  showPane(pane: Pane, address?: string): void {
    this.#showPage(pane, address === undefined ? this.state[pane] : { ...this.state[pane], address })
  }

  /** Brings the current pane's frame to the front. After a reload, the lab must first get its run again. */
  async showFrame(): Promise<void> {
    const { pane, lab } = this.state
    const page = this.state[pane]

    if (pane === "lab") await this.#setUpLab(lab)
    if (this.state[this.state.pane] === page) await this.frames.show(pane, page)
  }

  #showPage(pane: Pane, page: FramedPage): void {
    const change = (): void => this.set({ pane, [pane]: page, isCodeInFront: false })

    this.columns.unfold("first")
    if (isSamePage(page, this.state[this.state.pane])) change()
    else this.#navigate(change)
    this.#saveEntry()
  }

  showPanel(panel: ResultsPanel): void {
    this.columns.unfold("second")
    this.rows.unfold("second")
    this.set({ panel, isCodeInFront: true })
  }

  /** Brings the code to the front, and gives it the focus. */
  showCode(shown: HistoryEntry["shown"] = { file: this.state.shown.file }, jumps: readonly Position[] = []): void {
    this.columns.unfold("second")
    this.rows.unfold("first")
    this.set({ shown: { ...shown }, jumps, isCodeInFront: true })
    this.#saveEntry()
  }

  /** Whether `show` has anything to show for this file. */
  canShow({ file }: Location): boolean {
    return this.work.text(file) !== undefined || Object.hasOwn(data.headings, file)
  }

  /** Shows a line of a source file in the editor, or the section of a lesson that has this line. */
  show(target: Location, anchor = sectionAt(target)?.anchor ?? ""): void {
    if (Object.hasOwn(data.headings, target.file)) this.showPane("lesson", `${pageOfDocument(target.file)}#${anchor}`)
    else this.showCode(target)
  }

  /** Takes the lesson to the student's step. If they have just finished the one before, the cursor comes along. */
  goToStep(): void {
    const step = this.tests.stepIn(this.state.stage)
    const failure = this.tests.news && this.tests.state.verdict?.failure

    this.tests.dismissNews()
    if (step) this.show(step)

    // Only a function that is not written yet is certainly where the step's work begins. The line must be current.
    const isPlaceKnown = failure?.failure.kind === "not-written" && !this.tests.isOutdated
    if (isPlaceKnown && this.canShow(failure.location)) this.set({ shown: { ...failure.location }, jumps: [] })
  }

  jump(from: Position, definition: Position): void {
    this.#navigate(() => this.showCode(definition, [...this.state.jumps, from]), from)
  }

  jumpBack(): void {
    const { jumps } = this.state
    if (jumps.length === 0) return

    // The jump's entry must go, or it would leave a press of the browser's Back button that does nothing.
    if (this.#isAtJump) history.back()
    else this.showCode(jumps.at(-1), jumps.slice(0, -1))
    this.#isAtJump = false
  }

  /** @param typingAt  the cursor's line, if the student has typed this change */
  edit(texts: Texts, typingAt?: Location): void {
    for (const [path, text] of Object.entries(texts)) this.work.write(path, text)

    this.commands.markOutdated()
    this.tests.onEdit(typingAt)
  }

  #onForeignChange(paths: readonly string[]): void {
    for (const path of paths) this.foreignChanges.set(path, (this.foreignChanges.get(path) ?? 0) + 1)
    this.edit({})
  }

  hasDone(experiment: Experiment): boolean {
    return this.work.text(experimentPath(experiment)) !== undefined
  }

  markDone(experiment: Experiment): void {
    this.work.write(experimentPath(experiment), "done")
    this.#draw()
  }

  async run(command: Command): Promise<void> {
    switch (command.kind) {
      case "watch":
        this.#watch(command.project)
        return
      case "next":
        this.#goOn()
        return
      case "play":
        this.showPane("game", `${gamePath}#${command.level ?? ""}`)
        return
      case "lab":
        await this.openLab(command.name)
        return
      default:
        // The command runs the code as it is, so the lab must not show its finding on older code.
        if (this.tests.state.status.kind === "half-typed") void this.tests.run()

        this.showPanel("output")
        await this.commands.run(command, this.state.stage)
    }
  }

  #watch(project: number): void {
    const stage = editorStage(project) ?? this.state.stage
    if (stage === this.state.stage) void this.tests.run()
    else this.openProject(stage)

    this.showPanel("tests")
  }

  #goOn(): void {
    const next = stageAfter(this.state.stage, this.tests.state.doneProjects)

    // The tests' panel explains why the warm-up comes after project 4, and offers to skip it.
    if (next === planningStage && this.tests.state.verdict?.isDone) this.showPanel("tests")
    else if (next) this.openProject(next)
    else document.getElementById("download")?.showPopover()
  }

  /** @param name  a scene or a test. Default: what the address names, or else free play */
  async openLab(name?: string, address = labPath): Promise<void> {
    const page = { address, name }
    if (await this.#setUpLab(page)) this.#showPage("lab", page)
  }

  /** @returns whether that has worked. If not, a notice says why */
  async #setUpLab(page: LabPage): Promise<boolean> {
    try {
      await this.backend.setUpLab(page)
      return true
    } catch (error) {
      this.set({ notice: messageOf(error) })
      return false
    }
  }
}
