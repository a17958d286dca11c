/** Tests what `update` and `grade` do when a student pushes their work to the class's `main` by mistake. */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { findSubmissions } from "../../teach/grade/collect/find-submissions.ts"
import { recordPath } from "../../course/skeletons.ts"
import { git } from "../../lib/git.ts"
import {
  commit,
  course,
  log,
  publish,
  pythonSkeleton,
  read,
  recordOf,
  skeletons,
  startClass,
  update,
} from "./small-course.ts"

const pythonLog = "projects/python/the_log.py"
const work = "// by Max\n"

test("work on main reaches no classmate, and stays with its author after a revert", () => {
  const paths = [
    log,
    "projects/04-the-log/helper.ts",
    "projects/helper.ts",
    "projects/04-the-log/given/print.ts",
    "projects/04-the-log/contract.ts",
    "projects/03-planning/PLAN.md",
    "projects/not-implemented.ts",
    pythonLog,
    "projects/go/the_log.go",
    pythonSkeleton, // a student may edit the wrong copy
  ]
  const files = Object.fromEntries(paths.map((path) => [path, work]))

  const { host, clone } = startClass()
  const nia = clone()
  commit(host, files)
  const max = clone()

  expect(update(nia).modifiedOnMain).toEqual(paths.toSorted())
  for (const path of paths) expect(read(nia, path), path).toBe(course[path])

  git(host, ["revert", "--no-edit", "HEAD"])
  expect(update(max).modifiedOnMain).toEqual([])
  for (const path of paths) expect(read(max, path), path).toBe(work)
})

test("a record that a student has changed does not count, and the next correction still arrives", () => {
  const { host, clone } = startClass()
  const nia = clone()
  commit(host, { [log]: work, [recordPath]: recordOf({ ...skeletons, [log]: work }) })
  const max = clone()

  expect(update(nia).changes.size).toBe(0)

  publish(host, { ...skeletons, [log]: "// corrected\n" })
  commit(host, { [log]: "// by somebody else\n" })
  update(nia)
  update(max)

  expect(read(nia, log)).toBe("// corrected\n")
  expect(read(max, log)).toBe(work)
})

test("a skeleton that is deleted on main stays, and so does an author's code outside the projects", () => {
  const { host, clone } = startClass()
  const nia = clone()
  const files = { "docs/examples/echo.ts": work, "notes.md": work }
  rmSync(join(host, log))
  commit(host, files)
  const max = clone()

  update(nia)
  expect(read(nia, log)).toBe(course[log])

  git(host, ["revert", "--no-edit", "HEAD"])
  update(max)
  for (const path of Object.keys(files)) expect(read(max, path), path).toBe(work)
})

test("grade names those who have work that was on main, even after it was removed by force", () => {
  const { host, clone } = startClass()
  const teacher = clone()
  const warnings = () => findSubmissions(teacher).warnings

  // Everyone who starts a project in Python has these two.
  const generated = {
    "projects/05-log-replication/index.ts": "/** Given. This project is in python: see projects/python/a.py. */\n",
    [pythonLog]: "# to write\n",
  }
  commit(host, generated)
  git(host, ["branch", "pia"])
  expect(warnings()).toEqual([])

  commit(host, { [log]: work, "workshop/copy.ts": work })
  expect(warnings()).toEqual([expect.stringMatching(/^projects\/04-the-log\/index\.ts .*A test/)])

  git(host, ["branch", "max"])
  git(host, ["branch", "nia"])
  git(host, ["reset", "--quiet", "--hard", "HEAD~"])
  expect(warnings()).toEqual([
    expect.stringMatching(/^projects\/04-the-log\/index\.ts .*max and nia/),
    expect.stringContaining("A test (max, nia)"),
  ])
})

test("before anybody has pushed a branch, grade says so, and does not send the instructor to the folder above", () => {
  const { clone } = startClass()
  expect(() => findSubmissions(clone())).toThrow(/\bmain\b/)
})
