/** Makes the parts of a project 11 server that know its members, for tests that start no process. */
import { makeTempFolder } from "#host/temp-folders"
import type { Project } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { Directory } from "../../../projects/11-the-rest-of-raft/given/internal/members/directory.ts"
import { Gate, type Stamped } from "../../../projects/11-the-rest-of-raft/given/internal/members/gate.ts"
import type { ClusterId } from "../../../projects/11-the-rest-of-raft/given/internal/members/identity.ts"
import { parseStage } from "../../course/stages.ts"
import { bundleProject } from "../../test-runner/bundle/bundle.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"

const { module } = await bundleProject(parseStage("11"), referenceSource, makeTempFolder("members"))

/** The reference solution to project 11. */
export const code: Project = await import(module)

const names = ["n1", "n2", "n3"]
export const ownCluster = { founder: "n2@b" }

/**
 * Creates the gate and the directory of a server whose member id is `<name>@a`. The returned function `hear` delivers a
 * Hello to it from the member `<from>@b`.
 */
export function createServer(name: string, cluster: ClusterId | null, voters: readonly string[] = []) {
  const sent: Stamped[] = []
  const lines: string[] = []
  const send = (packet: Stamped): void => {
    sent.push(packet)
  }

  const address = { host: "127.0.0.1", port: 1 }
  const clusterFile = Object.fromEntries(names.map((id) => [id, { raft: address, client: address }]))
  const node = code.startNode(`${name}@a`, code.firstSaved(voters))
  const gate = new Gate({ identity: { member: node.id, cluster, founders: names }, save: () => undefined, send })
  const directory = new Directory({ gate, clusterFile, node: () => node, send, log: (line) => lines.push(line) })

  const hear = (from: string, theirCluster: ClusterId | null): void => {
    directory.hear({
      type: "Hello",
      from,
      to: name,
      voters: [],
      stamp: { cluster: theirCluster, from: `${from}@b`, to: null },
    })
  }

  return { gate, directory, node, hear, sent, lines }
}
