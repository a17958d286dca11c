/**
 * Tests that an instructor's corrections in `projects/` are told apart from their own work there. `update.e2e.test.ts`
 * follows them into a kit.
 */
import { readFileSync, renameSync, rmSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { writeFiles } from "../../lib/files.ts"
import { readSkeletons } from "../../course/skeletons.ts"
import { findUnrecorded } from "../../teach/skeletons/unrecorded.ts"
import { recordSkeletons } from "../../teach/skeletons/write-record.ts"
import { courseRoot } from "../../lib/roots.ts"
import { makeFolder } from "../helpers/folder.ts"

const record = "workshop/lib/skeletons.txt"

test("an answer in the plan is work, even if no code has been written", () => {
  const plan = "projects/03-planning/PLAN.md"
  const sourceRoot = makeFolder({
    ...readSkeletons(),
    [record]: readFileSync(join(courseRoot, record)),
    [plan]: "My answer",
  })

  expect(findUnrecorded(sourceRoot)).toEqual({ corrections: [], work: [plan] })
})

test("new, renamed and deleted files are corrections; a solution is recorded only if it is named", () => {
  const sourceRoot = makeFolder({ ...readSkeletons(), [record]: readFileSync(join(courseRoot, record)) })
  const four = "projects/04-the-log"
  const six = "projects/06-consensus"
  const work = [`${four}/helper.ts`, `${four}/index.ts`]

  writeFiles(
    sourceRoot,
    [...work, `${four}/contract.ts`, `${four}/given/new.ts`].map((path) => [path, "// changed"]),
  )

  rmSync(join(sourceRoot, four, "HINTS.md"))
  renameSync(join(sourceRoot, six, "service.ts"), join(sourceRoot, six, "serve.ts"))

  const corrections = [
    `${four}/HINTS.md`,
    `${four}/contract.ts`,
    `${four}/given/new.ts`,
    `${six}/serve.ts`,
    `${six}/service.ts`,
  ]
  expect(findUnrecorded(sourceRoot)).toEqual({ corrections, work })

  const recorded = (...named: readonly string[]): string => {
    recordSkeletons(sourceRoot, named)
    return readFileSync(join(sourceRoot, record), "utf8")
  }
  expect(recorded()).toContain(`${six}/serve.ts `)
  expect(recorded()).not.toMatch(/04-the-log\/(helper|HINTS)|06-consensus\/service/)
  expect(recorded(`./${four}/helper.ts`)).toContain(`${four}/helper.ts `)
  expect(() => recorded("README.md")).toThrow("README.md")
})
