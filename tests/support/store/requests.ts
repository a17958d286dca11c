/** The requests that clients send to a replica, and the addresses that it redirects them to. */
import { hasOnlyFields, requireUsage } from "#suite"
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

/** A command without a session. */
export const plain = (line: string): Request => ({ type: "plain", command: command(line) })

/** Opens a client session. Sessions are named "1", "2" and so on. */
export const open: Request = { type: "open" }

/** A command that is number `sequence` in a client session, so that it takes effect only once. */
export function once(line: string, place: { readonly session: string; readonly sequence: number }): Request {
  const isUsable =
    hasOnlyFields(place, ["session", "sequence"]) &&
    typeof place.session === "string" &&
    typeof place.sequence === "number"
  requireUsage(isUsable, 'once("INCR n", { session: "1", sequence: 1 })')

  const { session, sequence } = place
  return { type: "once", session, sequence, command: command(line) }
}
