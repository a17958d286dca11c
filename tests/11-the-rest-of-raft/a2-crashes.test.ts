import { check, forSeeds, group } from "#suite"
import type { Saved } from "../../projects/11-the-rest-of-raft/contract.ts"
import { servers } from "../raft/build.ts"
import { Random } from "../../workshop/lib/random.ts"
import {
  canContinue,
  crashedSaves,
  crashes,
  restoredFrom,
  filesAfter,
  appendedFiles,
  opening,
  saveOn,
  until,
} from "./crashes.ts"
import { Disk, type Files } from "./disk.ts"
import {
  checkRestored,
  isSame,
  savedStates,
  saveStates,
  logBehind,
  openOn,
  steps,
  formatSaves,
} from "./saved-states.ts"
import { project } from "./project.ts"

group("11a", "The disk", { timeFactor: 3 }, () => {
  check("11a.11", [4], "after a crash during the first open, the server still starts fresh", () => {
    const fresh = project.firstSaved(servers(3))
    for (const { files, what } of crashes(new Map(), openOn)) {
      const disk = new Disk(files)
      const storage = openOn(disk)
      checkRestored(storage.saved, [fresh], `an empty folder is opened; ${what}`)
      saveStates(storage, 2)
      checkRestored(
        restoredFrom(disk.durable),
        [savedStates[2] ?? fresh],
        `an empty folder is opened; ${what}; ${formatSaves(2)}`,
      )
    }
  })

  check("11a.12", [4], "after a crash at any point during a save, the old or new state is restored", () => {
    for (const { before, after, files, what } of crashedSaves())
      checkRestored(restoredFrom(files), [before, after], what)
  })

  check("11a.13", [4], "after a crash during a save, later saves work", { timeFactor: 6 }, () => {
    for (const { after, count, files, what } of crashedSaves()) {
      const disk = new Disk(files)
      const storage = openOn(disk)
      const later = steps.slice(isSame(storage.saved, after) ? count : count - 1, count + 1)
      for (const next of later) {
        storage.save(next.before, next.after)
        checkRestored(restoredFrom(disk.durable), [next.after], `${what}; reopened; saved up to state ${next.count}`)
      }
    }
  })

  check("11a.14", [4], "a second crash during recovery does no harm", () => {
    for (const { before, after, files, what } of crashedSaves([1, 3, 5, 7, 9, 13])) {
      if (opening(files) === 0) continue
      for (const again of crashes(files, openOn))
        checkRestored(restoredFrom(again.files), [before, after], `${what}; while reopening, ${again.what}`)
    }
  })

  check("11a.15", [4], "the last save may be cut off at any byte, with the rest missing or zeroed", () => {
    for (const { before, after, count, files, name, bytes, length } of appendedFiles([1, 3, 9]))
      for (let size = length; size < bytes.length; size++)
        for (const [left, how] of [
          [bytes.subarray(0, size), "nothing"],
          [bytes.map((byte, i) => (i < size ? byte : 0)), "zeros"],
        ] as const) {
          const disk = new Disk(new Map([...files, [name, left]]))
          const scenario = `${formatSaves(count)}; ${size - length} bytes of the last save are on disk, followed by ${how}`
          canContinue(disk, [before, after], scenario)
        }
  })

  check("11a.16", [4], "a partly written snapshot does not corrupt the next one", () => {
    const [, , before = project.firstSaved([])] = savedStates
    const base = { index: 1, term: 1 }
    const snapshot = { ...before.snapshot, lastIncludedIndex: 1, lastIncludedTerm: 1 }
    const saved = (data: string): Saved => ({ ...before, log: logBehind(base), snapshot: { ...snapshot, data } })
    const [long, short] = [saved("long ".repeat(400)), saved("short")]
    for (const { files, what } of crashes(filesAfter(2), saveOn(before, long))) {
      const disk = new Disk(files)
      const storage = openOn(disk)
      if (isSame(storage.saved, long)) continue
      storage.save(storage.saved, short)
      checkRestored(
        restoredFrom(disk.durable),
        [short],
        `a long snapshot is saved; ${what}; after reopening, a short one is saved`,
      )
    }
  })

  check("11a.17", [2, 4], "random saves and crashes, including crashes during recovery", () => {
    forSeeds(1, 25, (seed) => {
      const random = new Random(seed)
      let files: Files = new Map()
      let allowed: readonly Saved[] = [project.firstSaved(servers(3))]
      let scenario = "an empty folder"
      for (let boot = 0; boot < 12; boot++) {
        const disk = new Disk(files)
        disk.crashAt = random.below(12)
        until(disk, () => {
          const storage = openOn(disk)
          checkRestored(storage.saved, allowed, scenario)
          allowed = [storage.saved]
          for (let saves = 0; saves < 6; saves++) {
            const [before = storage.saved] = allowed
            const after = randomNext(random, before)
            allowed = [before, after]
            storage.save(before, after)
            allowed = [after]
          }
        })
        const outcome = disk.outcome(random)
        files = outcome.files
        scenario = `${scenario}\nthe power fails before change ${disk.changes + 1}: ${outcome.what}`
      }
    })
  })
})

/** A random state that a server might save next. */
function randomNext(random: Random, { currentTerm, votedFor, log, snapshot }: Saved): Saved {
  const { base, entries } = log
  const term = currentTerm + random.below(2)
  const vote = term > currentTerm || votedFor === null ? random.pick([null, "n1", "n2", "n3"]) : votedFor
  if (entries.length > 2 && random.chance(0.2)) {
    const count = 1 + random.below(entries.length)
    const [index, baseTerm] = [base.index + count, entries[count - 1]?.term ?? 0]
    const place = { lastIncludedIndex: index, lastIncludedTerm: baseTerm, data: `up to ${index}` }
    const rest = { base: { index, term: baseTerm }, entries: entries.slice(count) }
    return { currentTerm: term, votedFor: vote, log: rest, snapshot: { ...snapshot, ...place } }
  }
  const kept = entries.slice(0, random.chance(0.8) ? entries.length : random.below(entries.length + 1))
  const more = Array.from({ length: random.below(3) }, () => ({ term, command: `x ${random.next()}` }))
  return { currentTerm: term, votedFor: vote, log: { base, entries: [...kept, ...more] }, snapshot }
}
