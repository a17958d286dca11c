/** Tests `init` and the repository that it makes, with the real npm. Here, the course and the work have two roots. */
import { spawn } from "node:child_process"
import { existsSync, mkdtempSync, readdirSync, realpathSync, rmSync, statSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest"
import { documents, targetOf } from "../../book/pages.ts"
import { git } from "../../lib/git.ts"
import { childEnvironment, Repository, runToEnd, SharedClone, Terminal } from "../helpers/clone.ts"
import { weeklyIf } from "../helpers/weekly.ts"

const clone = new SharedClone("course")
const home = mkdtempSync(join(realpathSync(tmpdir()), "A Student-"))
afterAll(() => rmSync(home, { recursive: true, force: true }))

const logFile = "projects/04-the-log/index.ts"
const hints = "projects/05-log-replication/HINTS.md"
const plan = "projects/03-planning/PLAN.md"

function commitAll(repository: Repository): void {
  git(repository.path, ["add", "--all"])
  git(repository.path, ["commit", "--quiet", "--message", "More"])
}

beforeAll(() => {
  vi.stubEnv("npm_config_prefer_offline", "true")
  git(clone.path, ["init", "--quiet", "--initial-branch=main"])
  commitAll(clone)
  return () => vi.unstubAllEnvs()
})

/** Runs `npm` or `npx` as a student would, and returns what it has printed. */
async function shell(folder: string, command: string, code = 0): Promise<string> {
  const result = await runToEnd(spawn(command, { cwd: folder, env: childEnvironment(), shell: true }))
  expect(result.code, `${command}\n${result.out}${result.err}`).toBe(code)
  return result.out + result.err
}

/** The size and the time of everything in `node_modules`. A folder's time changes even with a temporary file. */
function stampPackages({ path }: Repository): readonly string[] {
  return ["", ...readdirSync(join(path, "node_modules"), { recursive: true, encoding: "utf8" })].map((name) => {
    const { size, mtimeMs } = statSync(join(path, "node_modules", name))
    return `${name} ${size} ${mtimeMs}`
  })
}

async function takeProject4FromRedToGreen(mine: Repository): Promise<void> {
  await mine.expectSuccess("start 4", logFile)
  expect(await shell(mine.path, "npm test", 1)).toContain(logFile)

  mine.copyStudentWork("04-the-log")
  const [review = ""] = /\S+reviews\S+/.exec(await shell(mine.path, "npx workshop test 4")) ?? expect.fail()
  expect(mine.read(review)).toContain("appendEntries")
}

describe("a repository that is made from a clone", () => {
  const mine = new Repository(join(home, "my raft"))

  beforeAll(async () => {
    clone.write(plan, "My answers")
    clone.write("projects/.env", "a secret")
    const { out, err } = await clone.workshop("init", mine.path)
    expect(out, err).toContain("1 file")
    clone.restoreSkeletons()
  })

  test("has the work so far and no answer, and its links lead somewhere", () => {
    expect(git(mine.path, ["status", "--porcelain"])).toBe("")
    expect(mine.read(plan)).toBe("My answers")
    expect(mine.read(`node_modules/raft-workshop/${plan}`)).toBe(clone.read(plan))
    expect(existsSync(join(mine.path, "node_modules/raft-workshop/projects/.env"))).toBe(false)

    const tracked = git(mine.path, ["ls-files"]).split("\n")
    expect(tracked.filter((path) => !path.startsWith("projects/")).length).toBeLessThan(20)
    expect(tracked.filter((path) => /\.test\.ts$|solutions/.test(path))).toEqual([])

    const targets = documents(mine.path).flatMap(({ path, links, pictures }) =>
      [...links, ...pictures].flatMap(({ text }) => targetOf(path, text)?.path ?? []),
    )
    expect(targets.length).toBeGreaterThan(300)
    expect(targets.filter((path) => !existsSync(join(mine.path, path)))).toEqual([])
  })

  test("takes a student through the course's commands, and leaves the packages as they are", async () => {
    const before = stampPackages(mine)
    await takeProject4FromRedToGreen(mine)

    mine.write(
      "projects/04-the-log/log.test.ts",
      'import { test } from "vitest"\nimport "./index.ts"\ntest("loads", () => {})',
    )
    expect(await shell(mine.path, "npx vitest run log.test tests/04-the-log/a-")).toMatch(/Test Files +2 passed/)

    await mine.expectSuccess("tutor", "AGENTS.md")
    expect(mine.read("AGENTS.md")).toContain("node_modules/raft-workshop")
    await mine.expectSuccess("diff 4 index.ts --yes", "raft-workshop/solutions/04-the-log/index.ts")
    await mine.expectSuccess("run docs/examples/09-histories.ts", "linearizable")
    await mine.expectSuccess("start 5 --language python", "projects/python")
    await mine.expectSuccess("reset 6 --yes", "reset")
    expect(git(mine.path, ["status", "--porcelain", "projects/06-consensus"])).toBe("")

    expect(await mine.expectSuccess("--help", "tutor")).not.toMatch(/Teach|grade/)
    await mine.expectUsageError("grade", "a clone")
    expect(stampPackages(mine)).toEqual(before)
  })

  test("serves the book and the editor", weeklyIf(true), async () => {
    const before = stampPackages(mine)
    const address = await new Terminal(mine.start("book", "4", "--no-open")).waitFor(/(http:\S+)\s/)

    expect(await (await fetch(address)).text()).toContain("appendEntries")
    expect((await fetch(new URL("/editor/index.html", address))).status).toBe(200)
    expect(stampPackages(mine)).toEqual(before)
  })

  test("gives the same verdicts after the student has installed other versions of our packages", async () => {
    for (const name of ["esbuild", "zod", "@redis/client"]) {
      mine.write(`../other/${name}/package.json`, JSON.stringify({ name, version: "0.0.1" }))
      mine.write(`../other/${name}/index.js`, "throw new Error('the wrong package')")
    }
    await shell(mine.path, "npm install --install-links ../other/esbuild ../other/zod ../other/@redis/client")

    await mine.expectSuccess("test 4a", "✔")
    await mine.expectSuccess("test 1b --subject reference", "✔")
  })

  test("takes a newer course, keeps what the student has changed, and notices files that do not fit", async () => {
    await mine.expectUsageError("update", "ADDRESS")
    await mine.expectFailure("update missing.tgz", "missing.tgz")
    await mine.expectSuccess(`update ${clone.path}`, "Nothing new")
    commitAll(mine)

    for (const path of [hints, logFile, "docs/learn/lab.md", "workshop/languages/bridge.ts"]) {
      clone.write(path, `${clone.read(path)}// corrected\n`)
    }
    await shell(clone.path, "npm run skeletons")
    commitAll(clone)

    const work = mine.read(logFile)
    await mine.expectSuccess(`update ${clone.path}`, `were kept: ${logFile} To read`)
    expect(mine.read(logFile)).toBe(work)
    for (const path of [hints, "docs/learn/lab.md", "projects/python/bridge.ts"]) {
      expect(mine.read(path), path).toContain("// corrected")
    }
    expect(readdirSync(mine.path).filter((name) => name.endsWith(".tgz"))).toHaveLength(1)
    await mine.expectSuccess("update", "Nothing new")

    git(mine.path, ["restore", "workshop/shipped.json", hints])
    await mine.expectUsageError("test 4", "npx workshop update")
    await mine.expectSuccess("update", "1 file updated")

    git(mine.path, ["restore", "package-lock.json"])
    await mine.expectUsageError("test 4", "npm ci")
  })
})

/** To install from git, npm first installs all of the course's own packages in a temporary clone. */
const fromGit = { ...weeklyIf(true), timeout: 1_200_000 }

test("npx makes one from a git URL, and a clone of it goes on after npm start", fromGit, async () => {
  const url = `git+${pathToFileURL(clone.path).href}`
  await shell(home, `npx --yes --allow-git=all ${url} init first`)

  git(home, ["clone", "--quiet", "first", "second"])
  const second = new Repository(join(home, "second"))
  expect(await shell(second.path, "npm start")).toContain("docs/learn/introduction.md")
  expect(second.read("docs/learn/introduction.md")).toContain("Raft")

  await takeProject4FromRedToGreen(second)
})

test("a clone's origin is pinned at its commit, without a password", fromGit, async () => {
  // Git takes this address to mean the clone, so nothing is asked of a server.
  const origin = "https://example.invalid/raft.git"
  vi.stubEnv("GIT_CONFIG_COUNT", "1")
  vi.stubEnv("GIT_CONFIG_KEY_0", `url.${pathToFileURL(clone.path).href}.insteadOf`)
  vi.stubEnv("GIT_CONFIG_VALUE_0", origin)

  git(clone.path, ["remote", "add", "origin", origin.replace("//", "//ann:secret@")])
  git(clone.path, ["update-ref", "refs/remotes/origin/main", "HEAD"])
  const pinned = new Repository(join(home, "pinned"))
  const expectPinned = () =>
    expect(pinned.read("package.json")).toContain(`"git+${origin}#${git(clone.path, ["rev-parse", "HEAD"])}"`)

  await clone.workshop("init", pinned.path)
  expectPinned()
  await pinned.expectSuccess("update", "Nothing new")

  clone.write("docs/learn/lab.md", "Newer")
  commitAll(clone)
  await pinned.expectSuccess("update", "is installed")
  expectPinned()
  expect(pinned.read("docs/learn/lab.md")).toBe("Newer")
})
