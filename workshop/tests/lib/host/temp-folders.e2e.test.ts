import { execFileSync } from "node:child_process"
import { existsSync, mkdirSync } from "node:fs"
import { expect, onTestFinished, test } from "vitest"
import { makeTempFolder, removeTempFolder } from "#host/temp-folders"
import { courseRoot } from "../../../lib/roots.ts"

test("the folders of killed processes are removed, but not those of another machine that shares the clone", async () => {
  const unusedPid = 2 ** 30
  const ofKilledProcess = makeTempFolder("test").replace(/\d+$/, String(unusedPid))
  const ofOtherMachine = ofKilledProcess.replace(/\w+(?=-\d+$)/, "other")

  for (const folder of [ofKilledProcess, ofOtherMachine]) mkdirSync(folder)
  onTestFinished(() => removeTempFolder(ofOtherMachine))

  // Only a process's first folder causes the clean-up.
  const script = 'import("#host/temp-folders").then(({ makeTempFolder }) => makeTempFolder("test"))'
  execFileSync(process.execPath, ["--import", "tsx", "--eval", script], { cwd: courseRoot })

  expect([ofKilledProcess, ofOtherMachine].map((folder) => existsSync(folder))).toEqual([false, true])
})
