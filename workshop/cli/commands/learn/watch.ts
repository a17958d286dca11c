/**
 * `workshop test --watch`. On a terminal it never scrolls: each view is shortened to fit the screen, and is redrawn as
 * results arrive.
 */
import { setTimeout as wait } from "node:timers/promises"
import { watchProjects } from "../../../course/watch-projects.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { block, fit, gap, linesOf, type Block } from "../../../lib/text/fit.ts"
import { handleKeys } from "../../../lib/text/keys.ts"
import { Screen } from "../../../lib/text/screen.ts"
import { columns, dim } from "../../../lib/text/style.ts"
import { brokenRules, doesNotLoad, passes } from "../../../test-runner/run/outcome.ts"
import type { TestSelection, TestSession } from "../../../test-runner/test-session.ts"
import { nextHint } from "./hint.ts"
import { formatExperiment, Spoilers } from "./spoilers.ts"
import { formatHeading, nextStepBlock } from "../../report/report.ts"
import { formatGroups } from "../../report/list.ts"
import { RunRecord } from "../../../test-runner/run-record.ts"
import { firstFailure, summaryBlocks, summaryWithNotice } from "../../report/summary.ts"

/** The summary, or a longer text that is read page by page. */
type View = { readonly kind: "summary" } | { readonly kind: "pages"; readonly lines: readonly string[]; page: number }

const pagedView = (text: string): View => ({ kind: "pages", lines: text.split("\n"), page: 0 })

const redrawIntervalMs = 100

/** Below a page, there are an empty line and the list of keys. */
const footerLines = 2

/** Reruns a suite whenever a file changes, until `q`. */
export async function watch(session: TestSession, selection: TestSelection): Promise<boolean> {
  const watcher = new Watcher(session, selection)
  const quit = handleKeys((key) => {
    watcher.press(key)
  })
  const stopWatching = watchProjects(session.subject.sourceRoot, session.stage, () => watcher.rerun())

  try {
    await Promise.race([watcher.start(), quit]) // `q` also stops a run in progress
    return watcher.passes
  } finally {
    stopWatching()
    watcher.stop()
  }
}

class Watcher {
  readonly #screen = new Screen()
  readonly #spoilers: Spoilers
  #record: RunRecord
  #heading: readonly string[] = []
  #view: View = { kind: "summary" }
  #abort = new AbortController()
  /** Why the last run could not be completed. */
  #error: UsageError | undefined
  /** Ends the command with an error of our own. */
  #fail: (thrown: unknown) => void = () => undefined

  constructor(session: TestSession, selection: TestSelection) {
    this.#spoilers = new Spoilers(session, selection)
    this.#record = new RunRecord(session, selection)
  }

  get passes(): boolean {
    return this.#record.isOver && passes(this.#record.outcome)
  }

  /** Starts the first run. The promise is settled only if a run throws an unexpected error. */
  start(): Promise<never> {
    process.stdout.on("resize", this.#draw)
    return new Promise((_, reject) => {
      this.#fail = reject
      this.rerun()
    })
  }

  stop(): void {
    process.stdout.off("resize", this.#draw)
    this.#abort.abort()
    this.#screen.close()
  }

  press(key: string): void {
    if (key === "\r" || key === "\n") return this.rerun()

    const view = this.#view
    const spoiler = this.#spoilers.inFirstFailure(this.#record)

    if (key === "f" && spoiler) {
      if (this.#record.isOver) this.#spoilers.reveal(spoiler)
      this.#view = { kind: "summary" }
    } else if (key === "f") {
      const { lines } = fit(summaryBlocks(this.#record, Infinity, "all"), Infinity)
      this.#view = pagedView(lines.join("\n"))
    } else if (key === "l") {
      this.#view = pagedView(formatGroups(this.#record).join("\n\n") || "No group has finished.")
    } else if (key === "h") {
      this.#view = pagedView(spoiler ? formatExperiment(spoiler).join("\n") : this.#formatHint())
    } else if (key === "s") {
      this.#view = { kind: "summary" }
    } else if (key === " " && view.kind === "pages") {
      view.page = Math.min(view.page + 1, this.#pagesIn(view.lines) - 1)
    } else if (key === "b" && view.kind === "pages") {
      view.page = Math.max(view.page - 1, 0)
    } else {
      return
    }

    this.#draw()
  }

  #formatHint(): string {
    const record = this.#record
    const { stage } = record.session
    if (doesNotLoad(record.outcome)) return nextHint(stage, "load", "press h")

    const first = firstFailure(record)
    const failing = first && { id: first.id, rules: brokenRules(record.outcome, first) }
    if (!failing && !record.isOver) return "No test has failed so far. The others are still running."
    return nextHint(stage, failing, "press h")
  }

  /** Starts a run. One that is still going is dropped, since it is about older files. */
  rerun(): void {
    const { session, selection } = this.#record
    this.#abort.abort()

    this.#abort = new AbortController()
    this.#record = new RunRecord(session, selection, this.#spoilers.includes)
    this.#view = { kind: "summary" }
    this.#error = undefined

    this.#run(this.#record, this.#abort.signal).catch(this.#fail)
  }

  async #run(record: RunRecord, signal: AbortSignal): Promise<void> {
    const redrawing = this.#screen.isTerminal ? setInterval(this.#draw, redrawIntervalMs) : undefined
    signal.addEventListener("abort", () => clearInterval(redrawing))

    try {
      await Promise.all([record.run({ signal }), this.#readHeading()])
    } catch (thrown) {
      if (signal.aborted) return
      if (!(thrown instanceof UsageError)) throw thrown
      this.#error = thrown
    } finally {
      clearInterval(redrawing)
    }
    if (signal.aborted) return

    this.#spoilers.revealPassed(record)
    record.session.prepare()
    this.#draw()
  }

  async #readHeading(): Promise<void> {
    await wait(0) // lets the run start first
    this.#heading = (await formatHeading(this.#record.session)).split("\n")
  }

  #pagesIn(lines: readonly string[]): number {
    return Math.max(1, Math.ceil(lines.length / (this.#screen.height - footerLines)))
  }

  readonly #draw = (): void => {
    const view = this.#view
    this.#screen.draw(view.kind === "summary" ? this.#formatSummary() : this.#formatPage(view.lines, view.page))
  }

  #formatPage(lines: readonly string[], page: number): readonly string[] {
    const pages = this.#pagesIn(lines)
    const size = Math.min(this.#screen.height - footerLines, lines.length)
    const keys = pages === 1 ? "f in full · l list" : `page ${page + 1} of ${pages} · space next · b back`
    return [...lines.slice(page * size, (page + 1) * size), "", dim(`s summary · ${keys} · h hint · q quit`)]
  }

  #resultBlocks(): readonly Block[] {
    const record = this.#record
    const spoiler = this.#spoilers.inFirstFailure(record)
    // Until the run is over, a failure of an earlier step may still come, so the experiment may not be due yet.
    if (spoiler) return summaryWithNotice(record, record.isOver ? formatExperiment(spoiler) : [])

    const next = record.isOver ? [nextStepBlock(record, "watch", 0.5)] : []
    return [...summaryBlocks(record, Infinity, "press f"), ...next]
  }

  #formatSummary(): readonly string[] {
    const { height } = this.#screen
    const keys = "f in full · l list · h hint · enter run again · q quit"
    if (this.#error) return [...linesOf(this.#error.message, columns()), "", dim(keys)] // a folder may be missing

    const blocks = [block(this.#heading, { minLines: 1, weight: 0.3 }), gap, ...this.#resultBlocks()]
    const { lines, isShortened } = fit(blocks, height - 1)
    return [...lines, dim(isShortened ? keys.replace("in full", "the rest") : keys)]
  }
}
