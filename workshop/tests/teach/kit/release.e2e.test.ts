/** Tests that `workshop kit` hands out nothing by accident when it changes a kit. The kit here has only a few files. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { readKit } from "../../../course/sealed/kit-info.ts"
import { skeletonOf } from "../../../course/skeletons.ts"
import { parseStages } from "../../../course/stages.ts"
import { writeFiles } from "../../../lib/files.ts"
import { git } from "../../../lib/git.ts"
import { findSubmissions } from "../../../teach/grade/collect/find-submissions.ts"
import { commit, log, read, startClass } from "../../course/small-course.ts"
import { expectFailure, expectSuccess, expectUsageError } from "../../helpers/run-here.ts"

/** Returns the instructor's clone of a kit, into which the solutions to projects 1 and 2 can be released. */
function newKit(): string {
  const { host, clone } = startClass()
  const contracts = parseStages("1-2").map(({ name }) => `projects/${name}/contract.ts`)
  commit(host, Object.fromEntries(contracts.map((path) => [path, skeletonOf(path)])))
  return clone()
}

/** These commands run in this repository, in which a student may have worked. */
const command = (kit: string, options: string): string => `kit ${kit} ${options} --ignore-changes`

test("an instructor who has tried a project in the kit is told to set it aside", async () => {
  const kit = newKit()
  writeFiles(kit, [[log, "// solved\n"]])

  await expectFailure(command(kit, "--update"), /index\.ts.*git stash/)
})

test("a solution that was released by mistake is not handed out with the next one", async () => {
  const kit = newKit()
  await expectSuccess(command(kit, "--with-reference 2"), "project 2")

  const advice = /project 2.*git stash --include-untracked/
  await expectFailure(command(kit, "--with-reference 1"), advice)
  await expectFailure(command(kit, "--update"), advice)

  git(kit, ["reset", "--quiet", "--hard"]) // this leaves the new files behind
  await expectFailure(command(kit, "--with-reference 1"), advice)

  git(kit, ["stash", "--include-untracked"])
  await expectSuccess(command(kit, "--with-reference 1"), "project 1")
  expect(readKit(kit)?.released).toEqual([1])
  expect(existsSync(join(kit, "solutions/02-traffic-light"))).toBe(false)
})

test("a solution can be released twice, but does not overwrite other files", async () => {
  const kit = newKit()
  await expectSuccess(command(kit, "--with-reference 1"), "project 1")
  await expectSuccess(command(kit, "--with-reference 1"), "project 1")
  expect(readKit(kit)?.released).toEqual([1])

  const taken = "solutions/02-traffic-light/index.ts"
  commit(kit, { [taken]: "// somebody's\n" })
  await expectUsageError(command(kit, "--with-reference 2"), taken)
  expect(read(kit, taken)).toBe("// somebody's\n")
})

test.each(["--with-reference 1", "--update"])("kit %s does not write to a student's branch", async (option) => {
  const kit = newKit()
  git(kit, ["update-ref", "refs/remotes/origin/ann", "HEAD"])
  git(kit, ["switch", "--quiet", "ann"])

  await expectFailure(command(kit, option), /\bann\b.*git switch main/)
})

test("grade finds out which solutions the class already has", async () => {
  const kit = newKit()
  await expectSuccess(command(kit, "--with-reference 2"), "project 2")
  commit(kit, {})
  git(git(kit, ["remote", "get-url", "origin"]), ["switch", "--quiet", "--detach"]) // so that main can be pushed to
  git(kit, ["push", "--quiet", "origin", "main", "main:ann"])

  expect(findSubmissions(kit).released).toEqual([2])
})
