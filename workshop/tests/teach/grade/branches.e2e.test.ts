/** Tests the submissions of a class that shares a repository, with a branch for each student. */
import { cpSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { beforeAll, expect, onTestFinished, test } from "vitest"
import { findSubmissions } from "../../../teach/grade/collect/find-submissions.ts"
import { readSubmission } from "../../../teach/grade/collect/read-submission.ts"
import { resultOf } from "../../../teach/together/page.tsx"
import {
  inAnotherLanguage,
  splitIntoClusters,
  tryTogether,
  type StudentOutcome,
} from "../../../teach/together/together.ts"
import { parseStages } from "../../../course/stages.ts"
import { root } from "../../../lib/root.ts"
import { skeletonIn } from "../../../test-runner/progress/language.ts"
import { person } from "../../helpers/course.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { git as runGit } from "../../../lib/git.ts"
import { withVoteCondition } from "../../helpers/election-edits.ts"

const scratch = makeFolder()
const clone = join(scratch, "raft-course")
const election = "projects/07-leader-election/index.ts"

const git = (...args: readonly string[]): string => runGit(clone, args)

function push(branch: string, change?: (text: string) => string): void {
  const file = join(clone, election)
  const text = readFileSync(file, "utf8")
  if (change) writeFileSync(file, change(text))

  git("commit", "--quiet", "--all", "--allow-empty", "--message", branch)
  git("push", "--quiet", "--force", "origin", `HEAD:${branch}`)
  git("reset", "--quiet", "--hard", "origin/main")
}

beforeAll(() => {
  runGit(scratch, ["init", "--bare", "origin.git"])
  for (const { name } of parseStages("3-7")) {
    cpSync(join(root, "solutions", name), join(clone, "projects", name), { recursive: true })
  }

  git("init", "--quiet", "--initial-branch", "main")
  git("remote", "add", "origin", join(scratch, "origin.git"))
  git("add", ".")
  git("commit", "--quiet", "--message", "the course")
  git("push", "--quiet", "origin", "HEAD:main")

  push("ann")
  push("team/ben", (text) => withVoteCondition(text, "true"))
})

test("each branch except the main one is fetched as a student's submission", () => {
  const students = () =>
    findSubmissions(clone).work.map(({ authors, commit }) => ({
      student: authors[0]?.student,
      hashLength: commit?.length,
    }))

  expect(students()).toEqual([
    { student: "ann", hashLength: 40 },
    { student: "team/ben", hashLength: 40 },
  ])

  const [, ben] = findSubmissions(clone).work
  const { files, commit } = readSubmission(ben ?? expect.fail("ben not found"), parseStages("7"))
  expect(files.get(election)?.toString()).toBe(withVoteCondition(readFileSync(join(clone, election), "utf8"), "true"))
  expect(commit).toBe(ben?.commit)

  push("cleo")
  expect(students()).toContainEqual({ student: "cleo", hashLength: 40 })

  git("push", "--quiet", "origin", ":cleo")
  expect(students()).toHaveLength(2)
})

test("the branches are also fetched into a shallow clone", () => {
  const address = pathToFileURL(join(scratch, "origin.git")).href // git ignores --depth for a plain path
  runGit(scratch, ["clone", "--quiet", "--depth", "1", "--branch", "main", address, "shallow"])

  expect(findSubmissions(join(scratch, "shallow")).work).toHaveLength(2)
})

test("a branch with work by two authors is reported", () => {
  onTestFinished(() => {
    git("reset", "--quiet", "--hard", "origin/main")
    git("push", "--quiet", "origin", ":cat")
  })

  for (const author of ["Cat", "Dan"]) {
    writeFileSync(join(clone, election), `// by ${author}`)
    git("commit", "--quiet", "--all", "--message", "work", `--author=${author} <${author}@example.org>`)
  }
  git("push", "--quiet", "origin", "HEAD:cat")

  expect(findSubmissions(clone).warnings).toContainEqual(expect.stringMatching(/several authors.*: cat \(Dan, Cat\)$/))
})

test("work that was pushed to the branch of a classmate who has none is reported", () => {
  onTestFinished(() => {
    git("reset", "--quiet", "--hard", "origin/main")
    git("push", "--quiet", "origin", ":eve", ":fay")
  })

  writeFileSync(join(clone, election), "// by Eve")
  git("commit", "--quiet", "--all", "--message", "work", "--author=Eve <eve@example.org>")
  git("push", "--quiet", "origin", "HEAD:eve", "HEAD:fay")

  expect(findSubmissions(clone).warnings).toContainEqual(expect.stringMatching(/several branches.*: Eve \(eve, fay\)$/))
})

test("without a network, nothing is collected, since an old copy would prove nothing", () => {
  git("remote", "set-url", "origin", join(scratch, "nowhere"))
  onTestFinished(() => {
    git("remote", "set-url", "origin", join(scratch, "origin.git"))
  })

  expect(() => findSubmissions(clone)).toThrow(/nowhere cannot be fetched, so nothing was collected/)
})

test("the submissions run in one cluster; a server that votes twice is found and excluded", async () => {
  const outcomes: StudentOutcome[] = []
  const [ann = expect.fail("ann not found"), ...others] = findSubmissions(clone).work

  const all = [
    { ...ann, authors: [...ann.authors, person("Cy", "3")] },
    ...others,
    { authors: [person("dee", "dee")], folder: clone },
  ]

  const combined = await tryTogether(all, { schedules: 30, seconds: 300 }, (outcome) => outcomes.push(outcome))

  expect(outcomes).toMatchObject([
    { student: "ann & Cy", verdict: null },
    { student: "team/ben", verdict: { property: "Election Safety" } },
    { student: "dee", verdict: null },
  ])
  expect(combined).toEqual([{ members: ["ann & Cy", "dee"], verdict: null }])
})

test.each(["python", "go"])("a Raft in %s is not tried, and that is no failure", async (language) => {
  const files = parseStages("4-7").flatMap((stage) => Object.entries(skeletonIn(language, stage)))
  const pia = { authors: [person("pia")], folder: makeFolder(Object.fromEntries(files)) }

  const outcomes: StudentOutcome[] = []
  await tryTogether([pia], { schedules: 1, seconds: 300 }, (outcome) => outcomes.push(outcome))

  expect(outcomes).toEqual([{ student: "pia", verdict: inAnotherLanguage }])
  expect(resultOf({ title: "pia", owners: [], verdict: inAnotherLanguage })).toBe("todo")
})

test.each([
  { servers: 9, sizes: [9] },
  { servers: 10, sizes: [5, 5] },
  { servers: 19, sizes: [7, 6, 6] },
])("each of $servers servers gets into a cluster", ({ servers, sizes }) => {
  const all = Array.from({ length: servers }, (_, i) => i)
  const clusters = splitIntoClusters(all)

  expect(clusters.flat()).toEqual(all)
  expect(clusters.map(({ length }) => length)).toEqual(sizes)
})
