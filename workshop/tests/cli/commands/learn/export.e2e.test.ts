import { rmSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { capstone } from "../../../../course/capstone.ts"
import { readSkeletons } from "../../../../course/skeletons.ts"
import { stages } from "../../../../course/stages.ts"
import { writeFiles } from "../../../../lib/files.ts"
import { freePort } from "../../../../lib/ports.ts"
import { courseRoot } from "../../../../lib/roots.ts"
import { findBug } from "../../../../raft/loader/changed-rafts.ts"
import { applyEdits } from "../../../../test-runner/suite/mutants.ts"
import { writeUpToExperiment } from "../../../docs/students.ts"
import { LightClone, Terminal, runToEnd } from "../../../helpers/clone.ts"
import { Exported } from "../../../helpers/exported.ts"
import { solutionWithBug, studentProjectFiles } from "../../../helpers/student-work.ts"
import { combineStyles } from "../../../test-runner/styles.ts"

const clone = new LightClone()
const skeletons = readSkeletons()
const work = [...studentProjectFiles()].filter(([path, text]) => text !== skeletons[path])
const raftOnly = work.filter(([path]) => /^projects\/0[4-7]/.test(path))
const capstoneWork = "export const myOwnRaft = true\n"
const noted = "projects/01-kv-server/optional/resp.ts"

/** This takes a tenth of the time of the export's own `npm run typecheck`, which the first test runs. */
const nativeCompiler = join(courseRoot, "node_modules/typescript-7/bin/tsc")

/** A test of an optional function that the student has not written. */
const testOfFallback = `import { expect, test } from "vitest"
import { toRequest } from "./machine.ts"

test("a session opens", () => expect(toRequest({ name: "SESSION", args: ["OPEN"] })).toEqual({ type: "open" }))
`

test("a student's whole work is exported as they wrote it, has correct types, and its tests are fair and sharp", async () => {
  writeFiles(clone.path, work)
  clone.write("projects/10-the-system/machine.test.ts", testOfFallback)
  clone.write(capstone.adapter, capstoneWork)
  const exported = new Exported()

  await clone.expectSuccess(`export ${exported.path}`, "--project 11")
  expect(exported.read(capstone.adapter)).toBe(capstoneWork)

  const stubImport = /^import \{ notImplemented .*\n/m
  const rewritten = work.filter(([path, text]) => exported.read(path) !== text.replace(stubImport, ""))
  expect(rewritten).toEqual(work.filter(([, text]) => text.includes("notImplemented(")))

  expect(exported.read("projects/10-the-system/machine.reference.ts")).toMatch(/^.* reference solution/)
  expect(exported.read("projects/10-the-system/machine.reference.ts")).not.toContain("export const machine")
  expect(exported.files()).not.toContain("projects/09-simulation/given/hunt.ts")
  expect(exported.read("LICENSE")).toContain(clone.read("LICENSE"))

  const readme = exported.read("README.md")
  expect(readme).toMatch(/\| \[kv\.ts\][^|]* \| [^|]*\[server\.ts\][^|]* \| [^|]*optional\/resp\.ts/)
  expect(readme).toContain("[my journal](projects/10-the-system/journal.ts)")
  expect(readme).toContain("[my replica](projects/10-the-system/replica.ts)")
  expect(readme).toMatch(/No provided test runs .*projects\/my-raft/)
  expect(readme).not.toMatch(/\{\{|\[the course's (log|engine)/)
  const linkedFiles = readme.match(/(?<=\]\()[\w/.-]+\.\w+(?=\))/g) ?? expect.fail()
  expect(exported.files()).toEqual(expect.arrayContaining(linkedFiles))

  exported.install()
  await exported.expectSuccess("npm run typecheck")
  expect(await exported.expectSuccess("npm test")).toMatch(/Test Files +5 passed \(5\)/)
  await exported.expectSuccess("npm run simulate -- --seed 1 --runs 1")

  await expectBrokenRaftFound(exported)
})

/** The tests must find a commit without a majority, even if the student's own properties find nothing. */
async function expectBrokenRaftFound(exported: Exported): Promise<void> {
  const noProperties = "export const properties = []\nexport const inspect = () => null\n"
  writeFiles(exported.path, [
    ["projects/08-testing/properties.ts", noProperties],
    ...solutionWithBug("commit-self-only"),
  ])

  const report = await exported.expectFailure("npm test")
  const [counterexample = "", repeat = ""] = /Leader Completeness[^]* npx (.*)/.exec(report) ?? expect.fail(report)
  expect(counterexample.split("\n").length).toBeLessThan(40)
  expect(await exported.expectFailure(repeat)).toContain(counterexample)

  expect(await exported.expectFailure("npm run simulate -- --seed 1")).toContain("--runs 1")

  // A Raft that does nothing violates no property, but must not pass either.
  const idle = "export const step = (state) => ({ state, effects: [], because: [] })"
  writeFiles(exported.path, [["projects/07-leader-election/index.ts", idle]])
  expect(await exported.expectFailure("npm run fuzz -- --seed 1 --runs 1000")).toContain("a leader is elected")
}

test("an export keeps the line that makes a step from a begun feature, and its tests find a bad snapshot", async () => {
  writeUpToExperiment(clone, "11/keep-the-log")
  clone.edit("projects/11-the-rest-of-raft/snapshots.ts", "=== lastIncludedTerm ?", "=== -1 ?")

  const election = "projects/07-leader-election/index.ts"
  clone.write(election, skeletons[election] ?? "")
  clone.edit(election, "electionTimeout: (node) => undefined", "electionTimeout: (node) => campaign(node)")
  const exported = new Exported()
  await clone.expectSuccess(`export ${exported.path} --project 11`, "`step`")
  expect(exported.read(election)).toContain("= compose(election, replication, commitment)")
  exported.install()

  expect(await exported.expectFailure("npm test")).toContain("installs the snapshot")
})

test("an export's tests find lost writes, lost votes, commands that count twice, and stale reads", async () => {
  writeFiles(clone.path, work)
  const exported = new Exported()
  await clone.expectSuccess(`export ${exported.path} --project 11`, "npm")
  exported.install()

  // Project 11's servers have another journal, so the README must not lead a reader to this one.
  const readme = exported.read("README.md")
  expect(readme).toMatch(/\[machine\.ts\][^|]* \| \[journal\.ts\][^|]*\[replica\.ts\]/)
  expect(readme).toContain("[my storage](projects/11-the-rest-of-raft/storage.ts)")
  expect(readme).toContain("[the course's replica](projects/11-the-rest-of-raft/replica.ts)")

  const edit = (path: string, find: string, replace: string) =>
    writeFiles(exported.path, [[path, applyEdits(exported.read(path), [{ find, replace }], path)]])
  edit("projects/10-the-system/journal.ts", "\n      folder.fsync(name)", "")
  edit("projects/10-the-system/machine.ts", "sequence === session.sequence", "false")

  const names = "handleAll.*three servers|gets its first reply"
  const report = await exported.expectFailure(
    `vitest run power-failure/journal retries -t "${names}" --reporter verbose`,
  )
  expect(report).toMatch(/× .* handleAll > 'three servers' > no term and no vote is forgotten/)
  expect(report).toMatch(/× .* handleAll > 'three servers' > any majority still has every acknowledged write/)
  expect(report).toMatch(/× .* a retry counts once and gets its first reply/)

  await exported.expectSuccess("vitest run power-failure/storage")

  for (const { file, find, replace } of findBug("read-no-quorum", stages).bug.edits) {
    edit(`projects/11-the-rest-of-raft/${file}`, find, replace)
  }
  expect(await exported.expectFailure("npm test")).toContain("Fresh Reads")
})

/** Begins an optional function of project 10 in an unusual style, and writes notes into two other files. */
async function beginSomeWork(): Promise<void> {
  const restyle = combineStyles(
    "all code moved to other files",
    "single quotes, semicolons, tabs and Windows line ends",
  )
  const path = "projects/10-the-system/machine.ts"
  clone.edit(path, '  return notImplemented("toRequest"', "  const myIdea = command.name\n$&")
  writeFiles(clone.path, Object.entries(await restyle({ [path]: clone.read(path) })))
  clone.write("projects/10-the-system/machine.test.ts", testOfFallback)

  clone.edit(noted, "export class", "// My plan: keep a list of chunks.\n$&")
  clone.write("projects/03-planning/PLAN.md", "My answers")
}

test("after project 7, an export keeps the work that is begun, and npm start runs even project 11's servers", async () => {
  writeFiles(clone.path, raftOnly)
  await beginSomeWork()
  const exported = new Exported()
  await clone.expectSuccess(`export ${exported.path} --project 11`, "`toRequest`")

  expect(exported.read("projects/10-the-system/engine.ts")).toMatch(/^.* reference solution/)
  expect(exported.read("projects/10-the-system/my-machine.ts")).toContain("const myIdea")
  expect(exported.read(noted)).toContain("// My plan")
  expect(exported.read("projects/03-planning/PLAN.md")).toBe("My answers")
  expect(exported.read("README.md")).toContain("`toRequest`")

  const clusterFile = "projects/03-planning/given/cluster.json"
  let addresses = exported.read(clusterFile)
  for (const [port] of addresses.matchAll(/:\d+"/g)) addresses = addresses.replace(port, `:${await freePort()}"`)
  writeFiles(exported.path, [[clusterFile, addresses]])

  exported.install()
  await exported.expectSuccess(`node "${nativeCompiler}"`)
  await exported.expectSuccess("vitest run projects")

  const servers = exported.start("npm start")
  const terminal = new Terminal(servers)
  try {
    await terminal.waitFor(/ports \d+, \d+, \d+/)
    terminal.type("kill n1")
    await terminal.waitFor(/n1 .*down/)
    terminal.type("start n1")
    await terminal.waitFor(/n1 .*commitIndex \d/)

    // The client gives up after ten seconds, which a busy machine may need for an election.
    const expectReply = (command: string, reply: RegExp) => {
      const send = async () => (await runToEnd(exported.start(`npm run cli -- ${command}`))).out
      return expect.poll(send, { timeout: 120_000 }).toMatch(reply)
    }
    await expectReply("SET greeting hello", /^OK$/m)
    await expectReply("RAFT help", /members/)
  } finally {
    terminal.type("quit")
  }

  expect(await runToEnd(servers)).toMatchObject({ code: 0 })

  // If one server has lost its data, the other two start without it.
  rmSync(join(exported.path, "data/n3"), { recursive: true })
  const survivors = exported.start("npm start")
  survivors.stdin?.write("status\nquit\n")

  const { code, out, err } = await runToEnd(survivors)
  expect(code).toBe(0)
  expect(out).toMatch(/n1 .*commitIndex \d+\nn2 .*commitIndex \d+\nn3 .*down/)
  expect(out + err).not.toMatch(/delet/i)
})

test.each([
  ['import "../../workshop/lib/roots.ts"', "workshop/lib/roots.ts"],
  ['import "left-pad"', "npm install left-pad"],
  ["function broken(", "projects/04-the-log/helper.ts:1"],
])("nothing is written if a file has %s", async (code, message) => {
  clone.write("projects/04-the-log/helper.ts", code)
  const exported = new Exported()

  await clone.expectUsageError(`export ${exported.path}`, message)
  expect(exported.files()).toEqual([])
})

test("nothing is written without work, or into a folder that has files", async () => {
  const exported = new Exported()
  await clone.expectFailure(`export ${exported.path}`, "npm start")

  writeFiles(clone.path, raftOnly)
  writeFiles(exported.path, [[".hidden", "mine"]])
  await clone.expectUsageError(`export ${exported.path}`, exported.path)
  expect(exported.files()).toEqual([".hidden"])
})
