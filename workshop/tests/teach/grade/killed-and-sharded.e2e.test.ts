/** Real runs of `workshop grade` that are killed, or divided into shards. `same-grades.slow.test.ts` has more cases. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { cpSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { filesIn, readFiles, typeScriptFilesIn } from "../../../lib/files.ts"
import { root } from "../../../lib/root.ts"
import { childEnvironment, hangTimeoutMs, runToEnd } from "../../helpers/clone.ts"
import { makeFolder } from "../../helpers/folder.ts"

const students = ["ada", "ben", "cy"]

function startGrade(course: string, ...args: readonly string[]) {
  const command = [join(root, "workshop/bin/workshop.js"), "grade", "--course", course, ...args]
  return spawn(process.execPath, command, { env: childEnvironment() })
}

async function grade(course: string, ...args: readonly string[]): Promise<string> {
  const { code, out, err } = await runToEnd(startGrade(course, ...args))
  expect(code, out + err).toBe(0)
  return out
}

/** Returns a course folder with a different correct log from each student, none of which has been run. */
async function collectCorrectWork(): Promise<string> {
  const solution = [...readFiles(typeScriptFilesIn("solutions/04-the-log"))]
  const files = students.flatMap((name) =>
    solution.map(([path, code]) => [path.replace("solutions", `${name}/projects`), `${String(code)}// by ${name}\n`]),
  )

  const course = makeFolder()
  await grade(course, makeFolder(Object.fromEntries(files)), "4", "--no-run")
  return course
}

const resultsIn = (course: string) => filesIn("results", course).filter((path) => path.endsWith(".json"))

function expectFullScores(course: string): void {
  const grades = readFileSync(join(course, "out/grades.csv"), "utf8")
  for (const name of students) expect(grades).toContain(`${name},,,10,10,10`)
}

const hasSandbox = process.platform !== "win32"

test.runIf(hasSandbox)("a run that is killed keeps its results, and the next one does only the rest", async () => {
  const course = await collectCorrectWork()

  const killed = startGrade(course, "--jobs", "1")
  const exited = once(killed, "exit")
  await expect.poll(() => resultsIn(course), { timeout: hangTimeoutMs, interval: 10 }).not.toEqual([])
  killed.kill("SIGKILL")
  await exited

  const kept = resultsIn(course)
  const ran = /Ran (\d+) submission/.exec(await grade(course))?.[1] ?? "0"
  expect(kept.length + Number(ran)).toBe(students.length)
  expect(resultsIn(course)).toEqual(expect.arrayContaining(kept))
  expectFullScores(course)
})

test.runIf(hasSandbox)("two shards run each submission once, and copying merges them", async () => {
  const course = await collectCorrectWork()
  const copy = makeFolder()
  cpSync(course, copy, { recursive: true })

  await Promise.all([grade(course, "--shard", "1/2"), grade(copy, "--shard", "2/2")])
  expect(resultsIn(course).length + resultsIn(copy).length).toBe(students.length)

  cpSync(copy, course, { recursive: true })
  expect(await grade(course)).not.toContain("Ran ")
  expectFullScores(course)
})
