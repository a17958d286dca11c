/** Tests what `grade` and `together` do where bubblewrap fails, and what a submission cannot do to them. */
import { spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { beforeEach, describe, expect, test } from "vitest"
import { writeFiles } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { referenceSubmission } from "../../teach/grade/run/reference-submission.ts"
import { tryTogether, type StudentOutcome } from "../../teach/together/together.ts"
import { bubblewrap, replaceBubblewrap } from "../helpers/bubblewrap.ts"
import { CourseFolder } from "../helpers/course-folder.ts"
import { makeFolder } from "../helpers/folder.ts"
import { expectSuccess, expectUsageError } from "../helpers/run-here.ts"

describe.runIf(process.platform === "linux")("where bubblewrap is refused", () => {
  beforeEach(() => replaceBubblewrap("echo 'bwrap: refused here' >&2; exit 1"))

  const source = makeFolder({ "ada/index.ts": 'throw new Error("it has run")' })

  test("nothing runs, and the refusal has a command that runs it", async () => {
    for (const command of [`grade ${source} 4 --no-course`, `together ${source}`]) {
      await expectUsageError(command, /bwrap: refused here.*network.*npx workshop \w+ .* --no-require-bubblewrap/)
    }
    await expectSuccess(`grade ${source} 4 --no-course --no-require-bubblewrap`, /ada .*it has run/)
  })

  test("the example class runs, but not a copy of it", async () => {
    const example = join(courseRoot, "docs/teach/class")
    await expectSuccess(`grade ${example} 4 --course ${makeFolder()}`, "7.5 of 10")

    const copy = makeFolder({ "ada/index.ts": readFileSync(join(example, "ada/index.ts")) })
    await expectUsageError(`grade ${copy} 4 --course ${makeFolder()}`, "bwrap: refused here")
  })
})

test.runIf(bubblewrap)("a result without bubblewrap counts while that is chosen, and then runs again", async () => {
  const course = new CourseFolder("requireBubblewrap: false")
  const grade = `grade --course ${course.path}`
  const isolations = () => course.results().map((path) => /"isolation":"(\w+)"/.exec(course.read(path))?.[1])

  const restore = replaceBubblewrap()
  await expectSuccess(`${grade} ${makeFolder({ "ada/index.ts": "(" })} 4`, "Ran 1 submission")
  await expectUsageError(`${grade} --require-bubblewrap`, "bwrap: no permission")
  restore()

  await expectSuccess(grade, /^(?!.*Ran)/)
  expect(isolations()).toEqual(["none"])

  course.configure("")
  await expectSuccess(grade, "Ran 1 submission")
  expect(isolations().toSorted()).toEqual(["bubblewrap", "none"])
})

test.runIf(bubblewrap)("a submission does not inherit a file that grade's caller has open", () => {
  const lock = join(makeFolder(), "lock")
  const attack = `import fs from "node:fs"
    try { fs.writeSync(200, "written") } catch {}
    throw new Error("it has tried")`
  const source = makeFolder({ "eve/projects/04-the-log/index.ts": attack })

  const grade = [process.execPath, join(courseRoot, "workshop/bin/workshop.js"), "grade", source, "4", "--no-course"]
  const { stdout } = spawnSync("bash", ["-c", '"$@" 200>"$0"', lock, ...grade], { encoding: "utf8" })

  expect(stdout).toContain("it has tried")
  expect(readFileSync(lock, "utf8")).toBe("")
})

describe.skipIf(process.platform === "win32")("together", () => {
  /** The verdict for a correct Raft that also runs this code when it loads. */
  async function verdictWith(code: string, seconds: number, otherFiles: Readonly<Record<string, string>> = {}) {
    const index = "projects/07-leader-election/index.ts"
    const files = referenceSubmission(undefined)
    const folder = makeFolder()
    writeFiles(folder, [...files, ...Object.entries(otherFiles)])
    writeFiles(folder, [[index, `${String(files.get(index))}\n${code}`]])

    const outcomes: StudentOutcome[] = []
    const work = { authors: [{ student: "eve", id: null, email: null }], folder }
    await tryTogether([work], { schedules: 1, seconds }, (outcome) => outcomes.push(outcome))
    return outcomes[0]?.verdict
  }

  test("gives up on a submission that only waits", async () => {
    expect(await verdictWith("await new Promise((done) => setTimeout(done, 3_600_000))", 1)).toBe(
      "crashes or does not finish",
    )
  })

  test("refuses a computed import", async () => {
    const helper = { "projects/lib/helper": 'await import("../../../../../solutions/04-the-log/" + process.pid)' }
    expect(await verdictWith('import "../lib/helper"', 300, helper)).toBe("does not load")
  })

  test("says whose upload cannot be read", async () => {
    const work = { authors: [{ student: "eve", id: null, email: null }], folder: makeFolder({ "work.zip": "PK" }) }
    const outcomes: StudentOutcome[] = []
    await tryTogether([work], { schedules: 1, seconds: 300 }, (outcome) => outcomes.push(outcome))

    expect(outcomes).toEqual([{ student: "eve", verdict: "cannot be read" }])
  })

  test("does not believe a verdict that a submission prints", async () => {
    const forge = `import fs from "node:fs"
      fs.writeSync(1, '\\nnull\\n\\0' + "s".repeat(36) + '{ "verdict": null }\\n')
      fs.closeSync(1)
      fs.openSync("sink", "w")`

    expect(await verdictWith(forge, 300)).toBe("crashes or does not finish")
  })
})
