import { spawnSync } from "node:child_process"
import { join } from "node:path"
import { withCleanUp } from "../../lib/clean-up.ts"
import { print } from "../../lib/text/output.ts"
import { makeTree } from "../../lib/trees.ts"
import { LocalCluster } from "../cluster/local-cluster.ts"
import { bundleReference } from "../link/find-code.ts"

/** Runs `redis-benchmark` against a local three-server cluster, first for project 10 and then for project 11. */
export async function measureServers(): Promise<void> {
  for (const project of [10, 11])
    await withCleanUp(async (after) => {
      const folder = makeTree("bench")
      const server = await bundleReference(project, undefined, join(folder, "program"))
      const cluster = await LocalCluster.open(after, server, join(folder, "data"))
      cluster.heal()
      for (const clients of [1, 16, 64]) {
        const port = cluster.port(await cluster.leader())
        const options = { p: port, c: clients, t: "set,get", n: 500 * clients, r: 1_000, d: 100 } // 1,000 keys, 100 bytes each
        const args = Object.entries(options).flatMap(([name, value]) => [`-${name}`, String(value)])
        const { error, stdout } = spawnSync("redis-benchmark", [...args, "-q"], { encoding: "utf8" })
        if (error) throw new Error("redis-benchmark not found: install redis-tools", { cause: error })
        const lines = stdout.match(/^\w+: .* requests per second.*$/gm) ?? ["interrupted by an election"]
        for (const line of lines) print(`project ${project}, clients: ${clients}, ${line}`)
      }
    })
}
