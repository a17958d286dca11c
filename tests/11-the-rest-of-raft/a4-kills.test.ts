import { check, group, refuses } from "#suite"
import type { Saved, Storage } from "../../projects/11-the-rest-of-raft/contract.ts"
import { canContinue, filesAfter, restoredFrom, saveOn, stopped } from "./crashes.ts"
import { Disk } from "./disk.ts"
import { checkRestored, savedStates, openOn, steps } from "./saved-states.ts"

/** Checks that whatever state the next process reads after a kill (with the power still on) survives a later power failure. */
function requireDurable(disk: Disk, scenario: string): void {
  disk.keepOn()
  const { saved } = openOn(disk)
  for (const { files, what } of disk.outcomes())
    checkRestored(
      restoredFrom(files),
      [saved],
      `${scenario}; the next process reads a state; then the power fails: ${what}`,
    )
}

group("11a", "The disk", { timeFactor: 3 }, () => {
  check("11a.21", [4], "after a process is killed, no later crash loses what the next process has read", () => {
    for (const { disk, before } of stopped(new Map(), openOn))
      requireDurable(disk, `an empty folder is opened; the process is killed ${before}`)
    for (const step of steps)
      for (const { disk, before } of stopped(filesAfter(step.count - 1), saveOn(step.before, step.after)))
        requireDurable(disk, `save ${step.count} of the sequence; the process is killed ${before}`)
  })

  check("11a.22", [4], "after a save throws, all later saves throw; once reopened, the storage works", () => {
    for (const { before, after, count } of steps) {
      const [next = after] = savedStates.slice(count + 1)
      for (let fails = 0; ; fails++) {
        const disk = new Disk(filesAfter(count - 1))
        const storage = openOn(disk)
        disk.failAt = disk.changes + fails
        const label = `save ${count} of the sequence; change ${fails + 1} to the folder fails once`
        const isSaved = trySave(disk, storage, before, after)
        if (!disk.hasFailed) break
        if (isSaved) {
          checkRestored(restoredFrom(disk.durable), [after], `${label}; \`save\` returns anyway`)
          continue
        }
        for (const [from, to, what] of [
          [after, next, "the next state is saved"],
          [before, after, "the same state is saved again"],
        ] as const)
          refuses(
            () => {
              storage.save(from, to)
            },
            "Error",
            [],
            `${label}; the save throws; ${what}`,
          )
        const scenario = `${label}; that save and all later ones throw`
        for (const { files, what } of disk.outcomes())
          checkRestored(restoredFrom(files), [before, after], `${scenario}; the power fails: ${what}`)
        canContinue(disk, [before, after], scenario)
      }
    }
  })
})

/** Returns whether the save succeeded. A save is allowed to throw only after the disk has failed. */
function trySave(disk: Disk, storage: Storage, before: Saved, after: Saved): boolean {
  try {
    storage.save(before, after)
    return true
  } catch (failure) {
    if (!disk.hasFailed) throw failure
    return false
  }
}
