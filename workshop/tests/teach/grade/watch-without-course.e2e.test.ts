/** Tests `grade --no-course --watch`, one look at a time, with made-up results. */
import { join } from "node:path"
import { expect, test, vi } from "vitest"
import { stagesOf } from "../../../course/stages.ts"
import { writeFiles } from "../../../lib/files.ts"
import { followClass } from "../../../teach/commands/grade/without-course.ts"
import type { Graders } from "../../../teach/grade/run/graders.ts"
import { workPassing } from "../../helpers/course-folder.ts"
import { resultWith } from "../../helpers/course.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { capture, expectUsageError } from "../../helpers/run-here.ts"
import { cloneInto, makeHost, pushTo } from "./repositories.ts"
import { logFile } from "./uploads.ts"

test("the table follows pushes and saved files, and only new work runs", async () => {
  const host = makeHost(workPassing(3))
  const source = makeFolder({ "ben/index.ts": workPassing(4) })
  cloneInto(source, "ada", host)

  const run = vi.fn<Graders["run"]>((_, files) => {
    const passing = Number(/passes (\d+)/.exec(String(files.get(logFile)))?.[1])
    return Promise.resolve(resultWith(passing))
  })
  const graders = { check: () => Promise.resolve(), run }
  const update = followClass(source, { projects: stagesOf([4]), graders, requireBubblewrap: false, jobs: 1 })
  const look = async (): Promise<string> => (await capture(update)).out

  expect(await look()).toMatch(/ada +3 of 10.*ben +4 of 10/s)
  expect(await look()).toBe("")

  pushTo(host, "main", workPassing(10))
  expect(await look()).toMatch(/ada +10 of 10.*ben +4 of 10/s)

  writeFiles(source, [["ben/index.ts", workPassing(6)]])
  expect(await look()).toMatch(/ada +10 of 10.*ben +6 of 10/s)
  expect(run).toHaveBeenCalledTimes(4)
})

test.skipIf(process.platform === "win32")("a wrong source ends the command", async () => {
  await expectUsageError(`grade ${join(makeFolder(), "nowhere")} 4 --no-course --watch`, "nowhere: ")
})
