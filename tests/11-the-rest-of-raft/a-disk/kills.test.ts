// Tests that the storage survives a killed process, and calls to the folder that fail.
//
// `crashes` (see `tests/support/disk/crashes.ts`) plays the scenarios and makes the assertions. An argument such
// as `[3]` selects saves: save 3 is the one that writes `savedStates[3]`.
import { test, group, assertThrows } from "#suite"
import { crashes, savedStates } from "../support/disk/saved-states.ts"

group("11a", "The disk", () => {
  test(
    "11a.12",
    "after a save throws, all later saves throw; once reopened, the storage works",
    { rules: [6], timeFactor: 1 },
    () => {
      crashes.failInSave((storage, { before, after, saveNumber }, scenario) => {
        const next = savedStates[saveNumber + 1] ?? after
        const cases = [
          { from: after, to: next, description: "the next state is saved" },
          { from: before, to: after, description: "the same state is saved again" },
        ] as const

        for (const { from, to, description } of cases) {
          assertThrows(() => storage.save(from, to), { name: "Error" }, `${scenario}; ${description}`)
        }
      })
    },
  )

  test(
    "11a.23",
    "after a process is killed, no later crash loses what the next process has read",
    { rules: [6] },
    () => {
      crashes.killThenCrash()
    },
  )

  test(
    "11a.25",
    "if a call to the folder fails while the storage is being opened, nothing is lost",
    { rules: [1, 2, 6] },
    () => {
      crashes.failInOpen([3])
    },
  )
})
