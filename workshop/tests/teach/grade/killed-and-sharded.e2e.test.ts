/** Real runs of `workshop grade` that are killed, or divided into shards. `same-grades.slow.test.ts` has more cases. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { cpSync, statSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { courseRoot } from "../../../lib/roots.ts"
import { childEnvironment, hangTimeoutMs } from "../../helpers/clone.ts"
import { CourseFolder } from "../../helpers/course-folder.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { expectSuccess } from "../../helpers/run-here.ts"

const students = ["ada", "ben", "cy"]
const finalScores = students.map((name) => `${name} 0`)

/** Returns a course folder with a project from each student that has not been run, and that begins with this code. */
async function collectWork(code: string): Promise<CourseFolder> {
  const files = students.map((name) => [`${name}/index.ts`, `${code} // by ${name}\n`] as const)
  const course = new CourseFolder()

  await expectSuccess(course.command(`${makeFolder(Object.fromEntries(files))} 4 --no-run`), "pending")
  return course
}

const hasSandbox = process.platform !== "win32"

test.runIf(hasSandbox)("a run that is killed keeps its results, and the next one does only the rest", async () => {
  const course = await collectWork("throw new Error()") // each run needs a sandbox, but no test

  const command = [join(courseRoot, "workshop/bin/workshop.js"), "grade", "--course", course.path, "--jobs", "1"]
  const killed = spawn(process.execPath, command, { env: childEnvironment() })
  const exited = once(killed, "exit")
  await expect.poll(() => course.results(), { timeout: hangTimeoutMs, interval: 10 }).not.toEqual([])
  killed.kill("SIGKILL")
  await exited

  const writingTimes = () => course.results().map((path) => statSync(join(course.path, path)).mtimeMs)
  const before = writingTimes()
  await expectSuccess(course.command(), "grades.csv")

  expect(writingTimes()).toEqual(expect.arrayContaining(before))
  expect(course.results()).toHaveLength(students.length)
  expect(course.scores()).toEqual(finalScores)
})

test.runIf(hasSandbox)("two shards run each submission once, and copying merges them", async () => {
  const course = await collectWork("const = 1")
  const copy = new CourseFolder()
  cpSync(course.path, copy.path, { recursive: true })

  await expectSuccess(course.command("--shard 1/2"), "npx workshop grade")
  await expectSuccess(copy.command("--shard 2/2"), "npx workshop grade")
  expect([...course.results(), ...copy.results()]).toHaveLength(students.length)

  cpSync(copy.path, course.path, { recursive: true })
  await expectSuccess(course.command("--no-run"), "grades.csv")
  expect(course.scores()).toEqual(finalScores)
})
