/** The requests that clients send to a replica, and the addresses that it redirects them to. */
import { command } from "./values.ts"
import { servers } from "../raft/build.ts"
import type { Cluster } from "../../../projects/03-planning/contract.ts"
import type { Request } from "../../../projects/10-the-system/contract.ts"

/** The addresses of up to five servers. */
export const addresses: Cluster = Object.fromEntries(
  servers(5).map((id, i) => [
    id,
    {
      raft: { host: "10.0.0.1", port: 7001 + i },
      client: { host: `10.0.0.${i + 1}`, port: 8001 + i },
    },
  ]),
)

export const plain = (line: string): Request => ({ type: "plain", command: command(line) })
export const open: Request = { type: "open" }
export const once = (session: string, sequence: number, line: string): Request => {
  return { type: "once", session, sequence, command: command(line) }
}
