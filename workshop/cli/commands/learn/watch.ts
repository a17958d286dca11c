/** `workshop test --watch`, which redraws the screen as results arrive. */
import { setTimeout as wait } from "node:timers/promises"
import { watchProjects } from "../../../course/watch-projects.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { linesOf } from "../../../lib/text/lines.ts"
import { handleKeys } from "../../../lib/text/keys.ts"
import { Screen } from "../../../lib/text/screen.ts"
import { columns, count, dim } from "../../../lib/text/style.ts"
import { brokenRules, doesNotLoad, passes } from "../../../test-runner/run/outcome.ts"
import type { TestSelection, TestSession } from "../../../test-runner/test-session.ts"
import { nextHint } from "./hint.ts"
import { formatExperiment, Spoilers } from "./spoilers.ts"
import { formatHeading } from "../../report/report.ts"
import { formatGroups } from "../../report/list.ts"
import { RunRecord } from "../../../test-runner/run-record.ts"
import { firstFailure, formatResults, formatResultsWithNotice, type SummaryStyle } from "../../report/summary.ts"

type View =
  | { readonly kind: "summary" }
  /** The summary with all of its failure and all type errors, however long that is. */
  | { readonly kind: "in full" }
  /** The list of tests, or a hint. */
  | { readonly kind: "text"; readonly text: string }

const textView = (text: string): View => ({ kind: "text", text })

const redrawIntervalMs = 100

const unshortened: SummaryStyle = { mode: "watch", rows: Infinity, listsTypeErrors: false, showsOutput: true }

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
    this.#spoilers = Spoilers.of(session, selection)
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

    const spoiler = this.#spoilers.inFirstFailure(this.#record)

    if (key === "f") {
      const reveals = spoiler && this.#record.isOver
      if (reveals) this.#spoilers.reveal(spoiler)
      this.#view = { kind: reveals ? "summary" : "in full" }
    } else if (key === "l") {
      this.#view = textView(formatGroups(this.#record).join("\n").trimStart() || "No group has finished.")
    } else if (key === "h") {
      this.#view = textView(spoiler ? formatExperiment(spoiler).join("\n") : this.#formatHint())
    } else if (key === "s") {
      this.#view = { kind: "summary" }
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

  readonly #draw = (): void => {
    const view = this.#formatView()
    const lines = [...view, dim(this.#formatKeys(view))]

    // While the progress line changes, each frame that scrolls would leave a copy of its first lines above the screen.
    const isChanging = this.#view.kind !== "text" && !this.#record.isOver && !this.#error
    this.#screen.draw(isChanging ? lines.slice(-this.#screen.height) : lines)
  }

  #formatKeys(view: readonly string[]): string {
    if (this.#view.kind !== "summary") return "s summary · f in full · l list · h hint · q quit"

    const leftOut = this.#error ? 0 : this.#formatResults(unshortened).length - view.length
    const more = leftOut > 0 ? ` (${count(leftOut, "more line")})` : ""
    return `f in full${more} · l list · h hint · enter run again · q quit`
  }

  #formatView(): readonly string[] {
    if (this.#error) return [...linesOf(this.#error.message, columns()), ""] // a folder may be missing

    switch (this.#view.kind) {
      case "summary":
        return this.#formatResults({ ...unshortened, rows: this.#screen.height - 1 }) // one line lists the keys
      case "in full":
        return this.#formatResults({ ...unshortened, listsTypeErrors: true })
      case "text":
        return [...this.#view.text.split("\n"), ""]
    }
  }

  #formatResults(style: SummaryStyle): readonly string[] {
    const record = this.#record
    const spoiler = this.#spoilers.inFirstFailure(record)

    // Until the run is over, a failure of an earlier step may still come, so the experiment may not be due yet.
    const results = spoiler
      ? formatResultsWithNotice(record, record.isOver ? formatExperiment(spoiler) : [])
      : formatResults(record, style)
    return [...this.#heading, "", ...results]
  }
}
