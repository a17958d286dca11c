/** Tests the submissions of a class that shares a repository, with a branch for each student. */
import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { beforeAll, expect, onTestFinished, test } from "vitest"
import { mirrorOf } from "../../../teach/grade/collect/branches.ts"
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
import { filesIn, writeFiles } from "../../../lib/files.ts"
import { referenceSubmission } from "../../../teach/grade/run/reference-submission.ts"
import { skeletonIn } from "../../../test-runner/progress/language.ts"
import { person } from "../../helpers/course.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { git as runGit } from "../../../lib/git.ts"
import { replaced } from "../../helpers/text.ts"
import { solutionWithBug, studentFile } from "../../helpers/student-work.ts"

const scratch = makeFolder()
const clone = join(scratch, "raft-course")
const election = "projects/07-leader-election/index.ts"

const git = (...args: readonly string[]): string => runGit(clone, args)

function push(branch: string, text?: string): void {
  if (text !== undefined) writeFileSync(join(clone, election), text)

  git("commit", "--quiet", "--all", "--allow-empty", "--message", branch)
  git("push", "--quiet", "--force", "origin", `HEAD:${branch}`)
  git("reset", "--quiet", "--hard", "origin/main")
}

beforeAll(() => {
  runGit(scratch, ["init", "--bare", "origin.git"])
  writeFiles(clone, [[election, ""]])

  git("init", "--quiet", "--initial-branch", "main")
  git("remote", "add", "origin", join(scratch, "origin.git"))
  git("add", ".")
  git("commit", "--quiet", "--message", "the course")
  git("push", "--quiet", "origin", "HEAD:main")

  push("ann")
  push("team/ben", "// by Ben")
})

test("each branch except the main one is fetched as a student's submission, until it is deleted", () => {
  push("cleo")
  const { work } = findSubmissions(clone)
  git("push", "--quiet", "origin", ":cleo")
  expect(work.map(({ authors }) => authors[0]?.student)).toEqual(["ann", "cleo", "team/ben"])

  const { files, commit } = readSubmission(work.at(-1) ?? expect.fail("ben not found"), parseStages("7"))
  expect(files.get(election)?.toString()).toBe("// by Ben")
  expect(commit).toBe(git("rev-parse", "origin/team/ben"))

  expect(findSubmissions(clone).work).toHaveLength(2)
})

test("the branches are also fetched into a shallow clone", () => {
  const address = pathToFileURL(join(scratch, "origin.git")).href // git ignores --depth for a plain path
  runGit(scratch, ["clone", "--quiet", "--depth", "1", "--branch", "main", address, "shallow"])

  expect(findSubmissions(join(scratch, "shallow")).work).toHaveLength(2)
})

test("a branch with work by two authors is reported, and so is work on the branch of a classmate who has none", () => {
  onTestFinished(() => void git("push", "--quiet", "origin", ":cat", ":eve", ":fay"))

  function pushWorkBy(authors: readonly string[], ...branches: readonly string[]): void {
    for (const author of authors) {
      writeFileSync(join(clone, election), `// by ${author}`)
      git("commit", "--quiet", "--all", "--message", "work", `--author=${author} <${author}@example.org>`)
    }
    git("push", "--quiet", "origin", ...branches.map((branch) => `HEAD:${branch}`))
    git("reset", "--quiet", "--hard", "origin/main")
  }

  pushWorkBy(["Cat", "Dan"], "cat")
  pushWorkBy(["Eve"], "eve", "fay")

  expect(findSubmissions(clone).warnings).toEqual([
    expect.stringContaining("cat (Dan, Cat)"),
    expect.stringContaining("Eve (eve, fay)"),
  ])
})

test.each(["HEAD", "objects/"])("the copy of the repository is fetched anew if its %s is damaged", (damaged) => {
  // A process checks a copy only once, so this needs a repository of its own.
  const ownClone = join(makeFolder(), "raft-course")
  git("clone", "--quiet", "--bare", join(scratch, "origin.git"), `${ownClone}.git`)
  git("clone", "--quiet", "--branch", "main", `${ownClone}.git`, ownClone)

  const [address = ""] = findSubmissions(ownClone).fetched
  const mirror = join(mirrorOf(address), ".git")
  for (const path of filesIn(".", mirror).filter((file) => file.startsWith(damaged))) {
    rmSync(join(mirror, path)) // git makes its objects read-only
    writeFileSync(join(mirror, path), "")
  }

  const ben = findSubmissions(ownClone).work.at(-1) ?? expect.fail("ben not found")

  expect(readSubmission(ben, parseStages("7")).files.get(election)?.toString()).toBe("// by Ben")
})

test("without a network, nothing is collected, since an old copy would prove nothing", () => {
  git("remote", "set-url", "origin", join(scratch, "nowhere"))
  onTestFinished(() => {
    git("remote", "set-url", "origin", join(scratch, "origin.git"))
  })

  expect(() => findSubmissions(clone)).toThrow(join(scratch, "nowhere"))
})

test("the submissions run in one cluster, except for those that are unsafe or get nowhere", async () => {
  const outcomes: StudentOutcome[] = []
  const correct = Object.fromEntries(referenceSubmission(undefined))
  const folder = makeFolder(correct)
  const withBug = (id: string) => makeFolder({ ...correct, ...Object.fromEntries(solutionWithBug(id)) })
  const replication = "projects/05-log-replication/index.ts"
  const ignoresReplies = replaced(studentFile(replication), "onAppendReply,", "() => undefined,")
  const all = [
    { authors: [person("ann"), person("Cy", "3")], folder },
    { authors: [person("ben")], folder: withBug("vote-twice") },
    { authors: [person("dee", "dee")], folder },
    { authors: [person("eli")], folder: withBug("commit-old-term") },
    { authors: [person("fay")], folder: makeFolder({ ...correct, [replication]: ignoresReplies }) },
  ]

  const combined = await tryTogether(all, { schedules: 200, seconds: 300 }, (outcome) => outcomes.push(outcome))

  const nothingFound = { kind: "no violation", schedules: 200, never: [] }
  expect(outcomes).toMatchObject([
    { student: "ann & Cy", verdict: nothingFound },
    { student: "ben", verdict: { property: "Election Safety" } },
    { student: "dee", verdict: nothingFound },
    { student: "eli", verdict: { kind: "unsafe", test: "6i.4" } },
    { student: "fay", verdict: { never: ["an entry is committed"] } },
  ])
  expect(combined).toEqual([{ members: ["ann & Cy", "dee"], verdict: nothingFound }])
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
