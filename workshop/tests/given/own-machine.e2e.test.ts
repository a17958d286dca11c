/** A student adds a command and a field to their state machine. No provided code or fallback may get in the way. */
import { expect, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { parseStage } from "../../course/stages.ts"
import { withCleanUp, type After } from "../../lib/clean-up.ts"
import { LocalCluster } from "../../raft/cluster/local-cluster.ts"
import { pipeline } from "../../raft/cluster/status.ts"
import { pollUntil } from "../../raft/cluster/violation.ts"
import { bundleProject } from "../../test-runner/bundle/bundle.ts"
import { codeSourceForTool, subjectFromFiles } from "../../test-runner/compile/code-source.ts"
import { applyEdits } from "../../test-runner/suite/mutants.ts"
import { studentProjectFiles } from "../helpers/student-work.ts"

/**
 * `TICKET` replies with its arguments and the next number, and the student's `handle` adds an argument. `REPLY` replies
 * with whatever JSON it is given.
 */
const additions = [
  {
    path: "projects/10-the-system/machine.ts",
    above: "const done = apply(state.store",
    code: `if (command.name === "TICKET") {
      const tickets = (state.tickets ?? 0) + 1
      return { state: { ...state, tickets }, result: { type: "simple", value: [...command.args, tickets].join(" ") } }
    }
    if (command.name === "REPLY") return { state, result: JSON.parse(command.args[0]) }`,
  },
  {
    path: "projects/10-the-system/replica.ts",
    above: "const before = replica.node",
    code: `if (input.request?.command?.name === "TICKET") {
      input = { ...input, request: { ...input.request, command: { name: "TICKET", args: ["stamped"] } } }
    }`,
  },
]

async function openCluster(after: After, project: string, ids: readonly string[]): Promise<LocalCluster> {
  const files = new Map(studentProjectFiles())
  for (const { path, above, code } of additions) {
    files.set(path, applyEdits(files.get(path) ?? "", [{ find: above, replace: `${code}\n${above}` }], path))
  }

  const stage = parseStage(project)
  const source = codeSourceForTool(subjectFromFiles("student", stage, files), stage, undefined)
  const { server } = await bundleProject(stage, source, makeTempFolder("program"))
  return await LocalCluster.open(after, server, makeTempFolder("data"), { ids })
}

const tickets = (count: number) => Array.from({ length: count }, () => ["TICKET"])

test.each(["10", "11"])("project %s: a follower redirects the student's own command", async (project) => {
  await withCleanUp(async (after) => {
    const cluster = await openCluster(after, project, ["n1", "n2", "n3"])
    cluster.heal()

    const reply = await pollUntil("a follower's reply", async () => {
      const leader = await cluster.leader()
      const follower = cluster.ids.find((id) => id !== leader) ?? ""
      const replies = await pipeline(cluster.port(follower), tickets(1))
      return replies.find((each) => /^-(MOVED|ERR) /.test(each)) // any other reply means that there was an election
    })
    expect(reply).toMatch(/^-MOVED /)
  })
})

// The other tests use a single server, which cannot lose its leadership on a busy machine.

test("project 10: every request of a batch goes through the student's handle", async () => {
  await withCleanUp(async (after) => {
    const cluster = await openCluster(after, "10", ["n1"])
    cluster.heal()

    const replies = await pipeline(cluster.port(await cluster.leader()), tickets(300))
    expect(replies).toEqual(Array.from({ length: 300 }, (_, i) => `+stamped ${i + 1}\r\n`))
  })
})

test("project 11: the student's own field survives a snapshot and a restart", async () => {
  await withCleanUp(async (after) => {
    const cluster = await openCluster(after, "11", ["n1"])
    cluster.start("n1", ["--new", "--compact-at", "8"])
    const port = cluster.port(await cluster.leader())

    await pipeline(port, tickets(50))
    const [log = ""] = await pipeline(port, [["RAFT", "log"]])
    expect(log.match(/TICKET/g)?.length, "the entries that are not in the snapshot").toBeLessThanOrEqual(8)

    cluster.kill("n1")
    cluster.start("n1")
    await cluster.leader()
    expect(await pipeline(port, tickets(1))).toEqual(["+51\r\n"])
  })
})

test.each(["10", "11"])(
  "project %s: a reply that cannot be encoded is an error, and the server goes on",
  async (project) => {
    const unsendable = [
      '{ "type": "error", "value": "ERR the smallest transfer is \\u20ac1" }',
      '{ "type": "array", "items": [{ "type": "bulk", "value": "\\u20ac" }] }',
      '{ "type": "integer", "value": "0.5" }',
      '{ "type": "error", "value": 5 }',
      '"OK"',
    ]

    await withCleanUp(async (after) => {
      const cluster = await openCluster(after, project, ["n1"])
      cluster.heal()
      const port = cluster.port(await cluster.leader())

      for (const json of unsendable) {
        const [reply, next] = await pipeline(port, [
          ["REPLY", json],
          ["SET", "k", "v"],
        ])
        expect(reply, json).toMatch(/^-ERR /)
        expect(next).toBe("+OK\r\n")
      }
    })
  },
)
