/** Project 10 starts a real cluster halfway through step 2. That must work with only the code written so far. */
import { expect, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { readSkeletons } from "../../course/skeletons.ts"
import { systemStage } from "../../course/stages.ts"
import { withCleanUp } from "../../lib/clean-up.ts"
import { LocalCluster } from "../../raft/cluster/local-cluster.ts"
import { pipeline } from "../../raft/cluster/status.ts"
import { pollUntil } from "../../raft/cluster/violation.ts"
import { bundleServer } from "../../test-runner/bundle/bundle.ts"
import { codeSourceForTool, subjectFromFiles } from "../../test-runner/compile/code-source.ts"
import { Clone } from "../helpers/clone.ts"
import { writeUpToExperiment } from "./students.ts"

const student = new Clone()

test("halfway through step 2, the student's replica and machine serve INCR", async () => {
  writeUpToExperiment(student, "10/first-cluster")
  const paths = ["machine.ts", "replica.ts"].map((file) => `projects/10-the-system/${file}`)
  const files = new Map([
    ...Object.entries(readSkeletons()),
    ...paths.map((path) => [path, student.read(path)] as const),
  ])

  const source = codeSourceForTool(subjectFromFiles("student", systemStage, files), systemStage, "reference")
  const { server, fallbacks } = await bundleServer(systemStage, source, makeTempFolder("program"))

  // The page says that 7 functions are borrowed, and that 4 of those are optional.
  const borrowed = fallbacks.filter(({ project }) => project === systemStage.n)
  const required = borrowed.filter(({ isOptional }) => !isOptional).map(({ name }) => name)
  expect(required.toSorted()).toEqual(["ServerEngine", "connectCluster", "openJournal"])
  expect(borrowed).toHaveLength(7)

  await withCleanUp(async (after) => {
    const cluster = await LocalCluster.open(after, server, makeTempFolder("data"), { ids: ["n1", "n2", "n3"] })
    cluster.heal()

    // On a busy machine, an election may come in between, and the question is then asked again.
    const replyOf = (server: "leader" | "follower", words: readonly string[], wanted: RegExp) =>
      pollUntil(`the ${server} to answer ${words.join(" ")} with ${String(wanted)}`, async () => {
        const leader = await cluster.leader()
        const id = server === "leader" ? leader : (cluster.ids.find((other) => other !== leader) ?? "")
        return (await pipeline(cluster.port(id), [words])).find((reply) => wanted.test(reply))
      })

    await replyOf("follower", ["INCR", "visits"], /^-MOVED /)
    await replyOf("leader", ["INCR", "visits"], /^:\d+/)
    expect(await replyOf("leader", ["SESSION", "OPEN"], /^(-ERR|\$)/)).toContain("this machine has no sessions yet")
  })
})
