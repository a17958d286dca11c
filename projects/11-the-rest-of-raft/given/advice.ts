import type { ServerId } from "../../03-planning/contract.ts"

/** Given. What to do about a server that cannot use its folder. Every such message ends with this text. */
export function adviceFor(id: ServerId): string {
  return (
    `Remove ${id} from the cluster (RAFT members), move its folder out of the way, start it with --join, and add it again. ` +
    `Do not use --new or an older copy of the folder. See "A lost or damaged folder" in docs/operating.md.`
  )
}
