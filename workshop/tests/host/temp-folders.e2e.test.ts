import { existsSync, mkdirSync } from "node:fs"
import { expect, onTestFinished, test, vi } from "vitest"
import { makeTempFolder, removeTempFolder } from "#host/temp-folders"

test("the folders of killed processes are removed, but not those of another machine that shares the clone", async () => {
  const unusedPid = 2 ** 30
  const ofKilledProcess = makeTempFolder("test").replace(/\d+$/, String(unusedPid))
  const ofOtherMachine = ofKilledProcess.replace(/\w+(?=-\d+$)/, "other")

  for (const folder of [ofKilledProcess, ofOtherMachine]) mkdirSync(folder)
  onTestFinished(() => removeTempFolder(ofOtherMachine))

  vi.resetModules() // only a process's first folder causes the clean-up
  const reloaded = await import("#host/temp-folders")
  reloaded.makeTempFolder("test")

  expect([ofKilledProcess, ofOtherMachine].map((folder) => existsSync(folder))).toEqual([false, true])
})
