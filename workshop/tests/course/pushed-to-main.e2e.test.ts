/**
 * Tests what `update` and `grade` do when a student pushes their work to the class's `main` by mistake. The course here
 * has only a few small files.
 */
import { existsSync, readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { brotliCompressSync } from "node:zlib"
import { expect, test } from "vitest"
import { findSubmissions } from "../../teach/grade/collect/find-submissions.ts"
import { recordPath } from "../../course/skeletons.ts"
import { applyUpdate } from "../../course/update/update.ts"
import { writeFiles } from "../../lib/files.ts"
import { git } from "../../lib/git.ts"
import { makeFolder } from "../helpers/folder.ts"

type Texts = Readonly<Record<string, string>>

const log = "projects/04-the-log/index.ts"
const pythonLog = "projects/python/the_log.py"
const pythonSkeleton = "workshop/languages/python/the_log.py"

const skeletons: Texts = {
  [log]: "// to write\n",
  "projects/03-planning/PLAN.md": "# Questions\n",
  "projects/04-the-log/contract.ts": "// types\n",
  "projects/04-the-log/given/print.ts": "// given\n",
}

const recordOf = (files: Texts): string =>
  Object.entries(files)
    .map(([path, text]) => `${path} ${brotliCompressSync(text).toString("base64")}\n`)
    .join("")

const course: Texts = {
  ...skeletons,
  [recordPath]: recordOf(skeletons),
  [pythonSkeleton]: "# to write\n",
  "projects/route.txt": "# none\n",
  "docs/examples/echo.ts": "// an example\n",
  "kit.json": '{ "sources": "1" }\n',
}

function commit(repository: string, files: Texts): void {
  writeFiles(repository, Object.entries(files))
  git(repository, ["add", "--all"])
  git(repository, ["commit", "--quiet", "--allow-empty", "--message", "work"])
}

/**
 * Creates a course's repository, and a function that clones it. `host` stands for the shared repository, so a commit in
 * it is a push to `main`.
 */
function startClass() {
  const host = makeFolder()
  git(host, ["init", "--quiet", "--initial-branch", "main"])
  commit(host, course)

  function clone(): string {
    const folder = makeFolder()
    git(folder, ["clone", "--quiet", "--config", "core.autocrlf=false", host, "."])
    return folder
  }

  return { host, clone }
}

function update(student: string) {
  git(student, ["fetch", "--quiet"])
  return applyUpdate(student, git(student, ["rev-parse", "origin/main"]))
}

function read(repository: string, path: string): string | undefined {
  return existsSync(join(repository, path)) ? readFileSync(join(repository, path), "utf8") : undefined
}

const work = "// by Max\n"

test.each<{ what: string; files: Texts }>([
  { what: "a project", files: { [log]: work } },
  { what: "a new file", files: { "projects/04-the-log/helper.ts": work, "projects/helper.ts": work } },
  {
    what: "provided code",
    files: { "projects/04-the-log/given/print.ts": work, "projects/04-the-log/contract.ts": work },
  },
  { what: "a plan and a route", files: { "projects/03-planning/PLAN.md": work, "projects/route.txt": work } },
  { what: "Python and Go", files: { [pythonLog]: work, "projects/go/the_log.go": work } },
  { what: "the wrong copy of a skeleton", files: { [pythonSkeleton]: work } },
])("$what on main reaches no classmate, and stays with its author after a revert", ({ files }) => {
  const { host, clone } = startClass()
  const nia = clone()
  commit(host, files)
  const max = clone()

  expect(update(nia).modifiedOnMain).toEqual(Object.keys(files).toSorted())
  for (const path of Object.keys(files)) expect(read(nia, path), path).toBe(course[path])

  git(host, ["revert", "--no-edit", "HEAD"])
  expect(update(max).modifiedOnMain).toEqual([])
  for (const path of Object.keys(files)) expect(read(max, path), path).toBe(work)
})

test("a record that a student has changed does not count, and the next correction still arrives", () => {
  const { host, clone } = startClass()
  const nia = clone()
  commit(host, { [log]: work, [recordPath]: recordOf({ ...skeletons, [log]: work }) })
  const max = clone()

  expect(update(nia).changes.size).toBe(0)

  const corrected = { ...skeletons, [log]: "// corrected\n" }
  commit(host, { ...corrected, [recordPath]: recordOf(corrected), "kit.json": '{ "sources": "2" }\n' })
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
  expect(warnings()).toEqual([expect.stringMatching(/index.ts was pushed to main \(by .*\), which is not graded/)])

  git(host, ["branch", "max"])
  git(host, ["branch", "nia"])
  git(host, ["reset", "--quiet", "--hard", "HEAD~"])
  expect(warnings()).toEqual([
    expect.stringContaining("the same file is in the work of max and nia"),
    expect.stringMatching(/work on several branches.*\(max, nia\)/),
  ])
})

test("before anybody has pushed a branch, grade says so, and does not send the instructor to the folder above", () => {
  const { clone } = startClass()
  expect(() => findSubmissions(clone())).toThrow("no student has pushed a branch")
})
