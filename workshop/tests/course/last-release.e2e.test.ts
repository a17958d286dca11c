/**
 * Takes a clone and a kit of the last release to the last commit, with that release's own `update` and its own
 * packages. Whatever a student has stored must still be there, and work. This needs git's history and npm's registry.
 */
import { execSync } from "node:child_process"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { readTexts, writeFiles } from "../../lib/files.ts"
import { git } from "../../lib/git.ts"
import { freePort } from "../../lib/ports.ts"
import { loadLabRaft } from "../../raft/scenes/load-raft.ts"
import { parseScene } from "../../raft/scenes/scene.ts"
import { childEnvironment, Repository, Terminal } from "../helpers/clone.ts"
import { checkout } from "../helpers/copy-course.ts"
import { makeFolder } from "../helpers/folder.ts"
import { writtenByStudent } from "../helpers/student-work.ts"

/** After a release, put its commit here. */
const lastRelease = "dee27e80ba671aa2139a90dfd5ceb41e1edcd18f"

const finished = ["01-kv-server", "02-traffic-light", "03-planning", "04-the-log", "05-log-replication"]
const work = new Map([
  ...finished.flatMap((project) => [...writtenByStudent(project)]),
  ["projects/04-the-log/notes.md", "My notes\n"],
])

const identity = ["-c", "user.name=Ada", "-c", "user.email=ada@example.edu"]

function install(repository: Repository): void {
  execSync("npm ci --prefer-offline --no-audit --no-fund", { cwd: repository.path, env: childEnvironment() })
}

function cloneOf(address: string): Repository {
  const repository = new Repository(makeFolder())
  git(repository.path, ["clone", "--quiet", ...identity, address, "."])
  install(repository)
  return repository
}

/** A cluster of one server, which keeps its addresses and its data from one start to the next. */
async function makeServer(student: Repository, project: number) {
  const port = await freePort()
  const server = { id: "n1", client: `127.0.0.1:${port}`, raft: `127.0.0.1:${await freePort()}` }
  const cluster = join(makeFolder({ "one.json": JSON.stringify([server]) }), "one.json")
  const options = ["--subject", "reference", "--cluster", cluster, "--id", "n1", "--data", `data/${project}`]

  async function startAndSend(command: string, ...more: readonly string[]): Promise<string> {
    const terminal = new Terminal(student.start("run", String(project), ...options, ...more))
    await terminal.waitFor(/leader/)

    const reply = await student.expectSuccess(`cli -p ${port} ${command}`, "")
    await terminal.end()
    return reply
  }

  return { startAndSend }
}

/** Does some of the course, has the course move on, updates, and looks for everything again. */
async function expectNothingLost(student: Repository, publish: () => Promise<void> | void): Promise<void> {
  // Some of the work is committed, and some is not.
  writeFiles(student.path, work)
  git(student.path, ["add", "projects/01-kv-server", "projects/04-the-log"])
  git(student.path, ["commit", "--quiet", "-m", "My work"])

  await student.expectSuccess("test 4", "")
  await student.expectFailure("search --bug vote-twice", "election-safety")

  const servers = [await makeServer(student, 10), await makeServer(student, 11)]
  for (const server of servers) await server.startAndSend("SET greeting hello", "--new")

  await publish()
  await student.expectSuccess("update", "Your own work is unchanged")
  install(student)

  expect(readTexts([...work.keys()], student.path)).toEqual(work)
  expect(student.read("workshop/course/skeletons.ts")).toBe(
    `${git(checkout, ["show", "HEAD:workshop/course/skeletons.ts"])}\n`,
  )

  // The saved result may be out of date now, but it must be known.
  expect((await student.workshop()).out).toMatch(/ 4 +The log .* done/)
  for (const n of [1, 2, 3, 4, 5]) await student.expectSuccess(`test ${n}`, "")

  for (const server of servers) expect(await server.startAndSend("GET greeting")).toContain("hello")

  const scene = parseScene(student.read(".workshop/scenes/election-safety.json"))
  const { replay } = await loadLabRaft(scene.raft)
  const { stepRecords } = replay(scene)
  expect(stepRecords.at(-1)?.broken?.property).toBe("Election Safety")
}

describe("after its own update", { tags: "weekly", timeout: 1_800_000 }, () => {
  const head = () => git(checkout, ["rev-parse", "HEAD"])

  /** The course's public repository, as it was at the last release. */
  function makeCourse() {
    const address = makeFolder()
    git(address, ["init", "--quiet", "--bare", "--initial-branch", "main"])

    function publish(commit: string): void {
      git(checkout, ["push", "--quiet", address, `${commit}:refs/heads/main`])
    }

    publish(lastRelease)
    return { address, publish }
  }

  test("a clone of the last release has lost nothing", async () => {
    const { address, publish } = makeCourse()
    await expectNothingLost(cloneOf(address), () => publish(head()))
  })

  test("a kit of the last release has lost nothing", async () => {
    const { address, publish } = makeCourse()
    const instructor = cloneOf(address)
    const kit = join(makeFolder(), "kit")
    await instructor.expectSuccess(`kit ${kit}`, "")

    await expectNothingLost(cloneOf(kit), async () => {
      publish(head())
      git(instructor.path, ["pull", "--quiet", "--ff-only"])
      install(instructor)
      await instructor.expectSuccess(`kit ${kit} --update`, "")
    })
  })
})
