/** Tests what a student sees of the tickets that end projects 7, 8 and 10. `verify` tests their judges. */
import { expect, test } from "vitest"
import { theirMistakes } from "../../../../../tests/support/tickets/their-mistakes.ts"
import { theirRaft } from "../../../../course/their-raft.ts"
import { applyEdits } from "../../../../test-runner/suite/mutants.ts"
import { writeUpToExperiment } from "../../../docs/students.ts"
import { LightClone, Terminal } from "../../../helpers/clone.ts"
import { freeClusterPort } from "../../../helpers/cluster-port.ts"

const clone = new LightClone()

test("project 7's ticket hands out a Raft that the tools can run, and keeps its answers until the win", async () => {
  await clone.expectUsageError("search --subject theirs", "npx workshop hunt 7")

  expect(await clone.expectFailure("hunt 7 --hint", "Hint 1 of 3")).not.toMatch(/github|raft\.ts:\d/)
  await clone.expectFailure("search --subject theirs", "npx workshop lab")
  await new Terminal(clone.start("lab", "--subject", "theirs", "--no-open")).waitFor(/http:/)

  const original = clone.read(theirRaft.copy)
  clone.write(theirRaft.copy, `${original}\nexport { commitment } from "#06-consensus"`)
  await clone.expectFailure("hunt 7", "#06-consensus")

  const { lostWrite, noLeader } = theirMistakes
  clone.write(theirRaft.copy, applyEdits(original, [...lostWrite.fix, ...noLeader.fix], theirRaft.copy))
  await clone.expectSuccess("hunt 7", "hashicorp")
  expect((await clone.workshop()).out).toMatch(/Leader election.*★ ticket won/)
})

test("project 8's ticket needs the student's own fuzzer, and explains a false alarm", async () => {
  await clone.expectFailure("hunt 8", "first finish")

  writeUpToExperiment(clone, "8/gentle")
  const property = '{ kind: "always", name: "nobody leads", of: "step", broken: ({ after }) => after.leader },'
  clone.edit("projects/08-testing/properties.ts", "  laterLeadersCommit,", `$& ${property}`)

  await clone.expectFailure("hunt 8", /1\. n\d times out.*false alarm: "nobody leads"/)
})

test("project 10's ticket shows a slow leader, which passes project 5, and then the other team's counts", async () => {
  await clone.expectFailure("hunt 10", "npx workshop")
  for (const name of ["05-log-replication", "10-the-system"]) clone.copyStudentWork(name)

  const replication = "projects/05-log-replication/index.ts"
  const replica = "projects/10-the-system/replica.ts"
  const original = new Map([replication, replica].map((path) => [path, clone.read(path)]))
  const undo = () => original.forEach((text, path) => clone.write(path, text))

  clone.edit(replication, "syncAll({ ...node, log })", "syncAll(node)")
  await clone.expectSuccess("test 5", "waits for the next heartbeat")
  expect(await clone.expectFailure("hunt 10", /heartbeats waited for +0 +1/)).not.toContain("theirs")

  undo()
  await clone.expectFailure("hunt 10", "theirs")

  clone.edit(replica, "before.log !== after.log", "$& || before.commitIndex !== after.commitIndex")
  await clone.expectFailure("hunt 10", /Reproduce their extra entries.*reproduced their extra saves/)

  clone.edit(replication, /matchIndex \+ 1/, "matchIndex")
  await clone.expectFailure("hunt 10", "out of your code")

  undo()
  await clone.expectSuccess("hunt 10", "commitIndex")
})

test("a leader that `cluster` has partitioned is replaced, and follows its successor after `heal`", async () => {
  const port = String(await freeClusterPort(3))
  const terminal = new Terminal(clone.start("cluster", "--subject", "reference", "--port", port))
  const leader = await terminal.waitFor(/(n\d) +port \d+ +leader in/)

  terminal.type(`partition ${leader}`)
  await terminal.waitFor(new RegExp(`^(?!${leader})n\\d +port \\d+ +leader in`, "m"))

  terminal.type("heal")
  await terminal.waitFor(new RegExp(`${leader} +port \\d+ +follower in term \\d+, led by`))
})
