/**
 * The crash scenarios that the tests of the journal (project 10) and of the storage (project 11) share. "The store" is
 * whichever of the two is under test. Saves are numbered from 1: save 3 writes `states[3]`.
 */
import { describeDifference, assertTrue, rethrowInStep, show } from "#suite"
import type { Random } from "../../../workshop/lib/random.ts"
import { changedFields } from "../raft/changes.ts"
import { Disk, type Files, type CrashOutcome } from "./disk.ts"
import { formatFiles } from "./format-files.ts"
import {
  formatSaves,
  tryIfDiskFails,
  runUntilPowerFails,
  type OpenStore,
  type Save,
  type StoreUnderTest,
  type TermAndVote,
} from "./stores.ts"

/**
 * Fault injection for a journal or a storage: saves a sequence of states on a simulated `Disk`, with crashes and
 * failures at every point, and checks what is restored.
 */
export class Crashes<S extends TermAndVote> {
  readonly saves: readonly Save<S>[]
  readonly #store: StoreUnderTest<S>

  constructor(store: StoreUnderTest<S>) {
    this.#store = store

    const saves: Save<S>[] = []
    for (const [saveNumber, after] of store.states.entries()) {
      const before = store.states[saveNumber - 1]
      if (before) saves.push({ before, after, saveNumber })
    }
    this.saves = saves
  }

  // ---- Building blocks. ----

  disk(files: Files = new Map()): Disk {
    return new Disk(files, this.#store.crashEffects)
  }

  /** Returns the state that the next process would read from `files`. */
  restoredFrom(files: Files): S {
    return this.#store.open(this.disk(files)).saved
  }

  /** Whether the restored state is in `allowed`. */
  isAllowed(got: S, allowed: readonly S[]): boolean {
    return allowed.some((state) => this.#store.isSame(got, state))
  }

  /** Returns the texts that show where a restored state differs from a saved one. */
  describeDifference(got: S, saved: S): readonly [expected: string, got: string] {
    const { comparedFieldsOf, restarted = (state) => state } = this.#store
    return describeDifference(comparedFieldsOf(got), comparedFieldsOf(restarted(saved)), false)
  }

  /** Fails unless the restored state is in `allowed`. */
  checkRestored(got: S, allowed: readonly S[], scenario: string): void {
    if (this.isAllowed(got, allowed)) return

    const differences = allowed.map((state) => this.describeDifference(got, state))
    const alternatives = new Set(differences.map(([expectedText]) => expectedText))
    const expected = [...alternatives].join("\nor ")
    const [, gotText = show(this.#store.comparedFieldsOf(got))] = differences[0] ?? []
    assertTrue(false, { scenario, expected, got: gotText })
  }

  /** Fails unless a state in `allowed` is restored, whatever a power failure does to `disk` now. */
  checkDurable(disk: Disk, allowed: readonly S[], scenario: string): void {
    const changes = `the last calls that changed the folder: ${disk.recentChanges.join(", ") || "none"}`
    for (const { files, description } of disk.outcomes()) {
      this.#reopen(this.disk(files), allowed, `${scenario}: ${description}\n${changes}`)
    }
  }

  /** Checks that another process restores a state in `allowed`, and can save. */
  checkCanContinue(disk: Disk, allowed: readonly S[], scenario: string): void {
    const opened = this.#reopen(disk, allowed, `${scenario}; reopened`)
    this.#saveNewerTerm(disk, opened, `${scenario}; reopened`)
  }

  /** Returns the files after a process has made all saves up to `saveNumber`, and has exited. */
  filesAfter(saveNumber: number): Files {
    const disk = this.disk()
    const opened = this.#store.open(disk)
    for (const { before, after } of this.saves.slice(0, saveNumber)) opened.save(before, after)
    return disk.durable
  }

  /**
   * Yields every disk state that can result if the power fails before one of the changes made by `body`, or after the
   * last one.
   */
  *everyCrashIn(files: Files, body: (disk: Disk) => void): Generator<CrashOutcome> {
    const seen = new Set<string>()
    for (const { disk, when } of this.#stopBeforeEachChange(files, body)) {
      for (const { files, description } of disk.outcomes()) {
        const key = [...files].map(([name, bytes]) => `${name} ${Buffer.from(bytes).toString("base64")}`).join()
        if (!seen.has(key)) yield { files, description: `the power fails ${when}: ${description}` }
        seen.add(key)
      }
    }
  }

  /** Returns a function that opens the disk and saves one state. */
  saveOn(before: S, after: S): (disk: Disk) => void {
    return (disk) => {
      this.#store.open(disk).save(before, after)
    }
  }

  /** For the given saves, yields each file that was only appended to, with its new bytes and its previous length. */
  *appendedFiles(saveNumbers: readonly number[]) {
    for (const save of this.#selectSaves(saveNumbers)) {
      const files = this.filesAfter(save.saveNumber)
      for (const [name, old] of this.filesAfter(save.saveNumber - 1)) {
        const bytes = files.get(name)
        const { length } = old
        const isAppendedTo = bytes && Buffer.compare(old, bytes.subarray(0, length)) === 0
        if (isAppendedTo) yield { ...save, files, name, bytes, length }
      }
    }
  }

  /**
   * Like `appendedFiles`, but only for files that have grown, and `files` is the folder just after the appending. Only
   * then can the new bytes be torn: the store may go on to fsync them, and to record that in another file.
   */
  *tearableFiles(saveNumbers: readonly number[]) {
    for (const appended of this.appendedFiles(saveNumbers)) {
      const { before, after, saveNumber, name, bytes, length } = appended
      if (bytes.length === length) continue

      const stops = [...this.#stopBeforeEachChange(this.filesAfter(saveNumber - 1), this.saveOn(before, after))]
      const justAppended = stops.find(({ disk }) => disk.files.get(name)?.length === bytes.length)
      yield { ...appended, files: justAppended?.disk.files ?? appended.files }
    }
  }

  // ---- Scenarios. ----

  /** One process saves all states. After each save, it is killed, or the power fails. */
  afterEachSave(how: "killed" | "the power fails", copy = (state: S): S => state): void {
    const disk = this.disk()
    const opened = this.#store.open(disk)
    for (const { before, after, saveNumber } of this.saves) {
      opened.save(copy(before), copy(after))
      const changes = changedFields(before, after).join(", ") || "nothing"
      const scenario = `${formatSaves(saveNumber)}; the last sets ${changes}\nsave has returned, then`
      if (how === "killed") this.#reopen(this.disk(disk.files), [after], `${scenario} the process is killed`)
      else this.checkDurable(disk, [after], `${scenario} ${how}`)
    }
  }

  /** Each state is saved by a new process. After each save, another process opens the store without saving anything. */
  restartEachTime(): void {
    const disk = this.disk()
    for (const { before, after, saveNumber } of this.saves) {
      const opened = this.#reopen(
        disk,
        [before],
        `${formatSaves(saveNumber - 1)}, each by a separate process; reopened twice`,
      )
      opened.save(opened.saved, after)

      const scenario = `${formatSaves(saveNumber)}, each by a separate process`
      this.checkDurable(disk, [after], `${scenario}; the power fails`)
      this.#reopen(disk, [after], `${scenario}; reopened`)
    }
  }

  /** The power fails while an empty folder is opened. */
  crashInFirstOpen(): void {
    for (const { files, description } of this.everyCrashIn(new Map(), this.#store.open)) {
      this.#resumeSaving(files, this.#store.states.slice(0, 1), 0, `an empty folder is opened; ${description}`)
    }
  }

  /** The power fails during a save. */
  crashInSave(): void {
    for (const { before, after, files, description } of this.#crashedSaves()) {
      this.#reopen(this.disk(files), [before, after], description)
    }
  }

  /** The power fails during a save, and the next process saves the following states. */
  saveAfterCrash(): void {
    for (const { before, after, saveNumber, files, description } of this.#crashedSaves()) {
      this.#resumeSaving(files, [before, after], saveNumber - 1, description)
    }
  }

  /** The power fails during one of the given saves, and again while the next process opens the folder. */
  crashInRecovery(saveNumbers: readonly number[]): void {
    for (const { before, after, files, description } of this.#crashedSaves(saveNumbers)) {
      for (const again of this.everyCrashIn(files, this.#store.open)) {
        this.#reopen(this.disk(again.files), [before, after], `${description}; while reopening, ${again.description}`)
      }
    }
  }

  /** Each of the given saves is truncated at every byte. */
  truncateAtEveryByte(saveNumbers: readonly number[]): void {
    const endings = this.#store.crashEffects.zeros ? ["nothing", "zeros"] : ["nothing"]
    for (const { before, after, saveNumber, files, name, bytes, length } of this.tearableFiles(saveNumbers)) {
      for (let size = length; size < bytes.length; size++) {
        for (const rest of endings) {
          const left = rest === "zeros" ? Uint8Array.from(bytes).fill(0, size) : bytes.subarray(0, size)
          const scenario = `${formatSaves(saveNumber)}; ${size - length} of the last save's ${bytes.length - length} bytes are on disk, followed by ${rest}`
          const disk = this.disk(new Map(files).set(name, left))
          this.checkCanContinue(disk, [before, after], scenario)
        }
      }
    }
  }

  /** Twelve processes in a row save the states that `next` returns, until the power fails. */
  crashAtRandom(random: Random, next: (random: Random, state: S) => S): void {
    let files: Files = new Map()
    let allowed = this.#store.states.slice(0, 1)
    let scenario = "an empty folder"

    for (let boot = 0; boot < 12; boot++) {
      const disk = this.disk(files)
      disk.crashAt = random.below(12)
      const when = runUntilPowerFails(disk, () => {
        const opened = this.#reopen(disk, allowed, scenario)
        let before = opened.saved
        for (let saves = 0; saves < 6; saves++) {
          const after = next(random, before)
          allowed = [before, after]
          opened.save(before, after)
          allowed = [after]
          before = after
        }
      })

      const outcome = disk.randomOutcome(random)
      files = outcome.files
      scenario = `${scenario}\nthe power fails ${when}: ${outcome.description}`
    }
  }

  /** One process saves more than a thousand of the states that `next` returns. */
  saveMany(random: Random, next: (random: Random, state: S) => S): Disk {
    const disk = this.disk()
    const opened = this.#store.open(disk)
    let { saved } = opened
    for (let saveNumber = 1; saveNumber <= 1_100; saveNumber++) {
      const after = next(random, saved)
      opened.save(saved, after)
      saved = after
    }

    this.checkDurable(disk, [saved], `${formatSaves(1_100)}; the power fails`)
    return disk
  }

  /**
   * A process is killed, with the power still on. The state that the next process reads, and the state that it then
   * saves, must both survive a power failure.
   */
  killThenCrash(): void {
    const check = (files: Files, body: (disk: Disk) => void, allowed: readonly S[], description: string): void => {
      for (const { disk, when } of this.#stopBeforeEachChange(files, body)) {
        disk.keepPowerOn()
        const scenario = `${description}; the process is killed ${when}; the next process reads a state`
        const opened = this.#reopen(disk, allowed, scenario)
        this.checkDurable(disk, [opened.saved], `${scenario}; then the power fails`)
        this.#saveNewerTerm(disk, opened, scenario)
      }
    }

    check(new Map(), this.#store.open, this.#store.states.slice(0, 1), "an empty folder is opened")
    for (const { before, after, saveNumber } of this.saves) {
      check(
        this.filesAfter(saveNumber - 1),
        this.saveOn(before, after),
        [before, after],
        `save ${saveNumber} of the sequence`,
      )
    }
  }

  /**
   * Repeats each save so that its first change to the folder fails, then its second, and so on. No state may be lost.
   * @param onThrow  called after a save has thrown
   */
  failInSave(onThrow?: (opened: OpenStore<S>, save: Save<S>, scenario: string) => void): void {
    for (const save of this.saves) {
      const { before, after, saveNumber } = save
      const files = this.filesAfter(saveNumber - 1)
      for (let fails = 0; ; fails++) {
        const disk = this.disk(files)
        const opened = this.#store.open(disk)
        disk.failAt = disk.changes + fails
        const isSaved = tryIfDiskFails(disk, () => {
          opened.save(before, after)
          return true
        })
        if (!disk.hasFailed) break

        const failure = `save ${saveNumber} of the sequence; change ${fails + 1} to the folder fails once`
        const scenario = `${failure}; the save ${isSaved ? "returns anyway" : "throws"}`
        if (!isSaved) onThrow?.(opened, save, scenario)

        const allowed = isSaved ? [after] : [before, after]
        this.checkDurable(disk, allowed, `${scenario}; the power fails`)
        this.checkCanContinue(disk, allowed, scenario)
      }
    }
  }

  /**
   * After a crash in one of the given saves, opens the store so that its first call to the folder fails, then its
   * second, and so on. No state may be lost.
   */
  failInOpen(saveNumbers: readonly number[]): void {
    const faults = [
      { field: "failReadAt", call: "call of `list` or `read`" },
      { field: "failAt", call: "change to the folder" },
    ] as const

    for (const { before, after, files, description } of this.#crashedSaves(saveNumbers)) {
      for (const { field, call } of faults) {
        for (let fails = 0; ; fails++) {
          const disk = this.disk(files)
          disk[field] = fails
          const opened = tryIfDiskFails(disk, () => this.#store.open(disk))
          if (!disk.hasFailed) break

          const scenario = `${description}; while reopening, ${call} number ${fails + 1} fails; opening ${opened ? "returns anyway" : "throws"}`
          if (opened) this.checkRestored(opened.saved, [before, after], scenario)
          const recovered = opened ?? this.#reopen(disk, [before, after], `${scenario}; reopened`)
          this.#saveNewerTerm(disk, recovered, scenario)
        }
      }
    }
  }

  /** Opens the disk, and fails unless a state in `allowed` is restored. */
  #reopen(disk: Disk, allowed: readonly S[], scenario: string): OpenStore<S> {
    const { files } = disk // opening may repair them
    try {
      const opened = this.#store.open(disk)
      this.checkRestored(opened.saved, allowed, "the restored state")
      return opened
    } catch (failure) {
      return rethrowInStep(failure, { scenario, files: formatFiles(files) })
    }
  }

  /** Checks that an open store still works: saves a newer term, which must survive a power failure. */
  #saveNewerTerm(disk: Disk, opened: OpenStore<S>, scenario: string): void {
    const { saved } = opened
    const later = { ...saved, currentTerm: saved.currentTerm + 1, votedFor: null }
    opened.save(saved, later)
    this.#reopen(this.disk(disk.durable), [later], `${scenario}; a newer term is saved; the power fails`)
  }

  /**
   * Opens the store on `files`, and checks that it restores a state in `allowed`. Then continues the sequence of saves
   * from that state, up to save `first + 2`, and checks each.
   * @param first  the index of `allowed[0]` in the sequence of states
   */
  #resumeSaving(files: Files, allowed: readonly S[], first: number, scenario: string): void {
    const disk = this.disk(files)
    const opened = this.#reopen(disk, allowed, scenario)

    const reached = first + allowed.findLastIndex((state) => this.#store.isSame(opened.saved, state))
    for (const { before, after, saveNumber } of this.saves.slice(reached, first + 2)) {
      opened.save(before, after)
      this.#reopen(this.disk(disk.durable), [after], `${scenario}; reopened; saved up to state ${saveNumber}`)
    }
  }

  /**
   * Runs `body` repeatedly, stopping it before its first disk change, then before its second, and so on, until it runs
   * to completion.
   */
  *#stopBeforeEachChange(files: Files, body: (disk: Disk) => void): Generator<{ disk: Disk; when: string }> {
    let isDone = false
    for (let crashAt = 0; !isDone; crashAt++) {
      const disk = this.disk(files)
      disk.crashAt = crashAt
      const when = runUntilPowerFails(disk, () => body(disk))
      isDone = !disk.isDown
      yield { disk, when }
    }
  }

  /**
   * For every possible crash during the given saves (default: all), yields the save and the files that the crash
   * leaves.
   */
  *#crashedSaves(saveNumbers?: readonly number[]) {
    for (const save of this.#selectSaves(saveNumbers)) {
      const start = this.filesAfter(save.saveNumber - 1)
      for (const { files, description } of this.everyCrashIn(start, this.saveOn(save.before, save.after))) {
        yield { ...save, files, description: `save ${save.saveNumber} of the sequence; ${description}` }
      }
    }
  }

  #selectSaves(saveNumbers?: readonly number[]): readonly Save<S>[] {
    return this.saves.filter(({ saveNumber }) => saveNumbers?.includes(saveNumber) ?? true)
  }
}
