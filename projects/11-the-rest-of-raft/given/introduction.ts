import type { ServerId } from "../../03-planning/contract.ts"
import { adviceFor } from "./advice.ts"
import type { Identity } from "./identity.ts"

/** What a server tells another about itself, before they exchange any of Raft's messages. */
export interface Introduction extends Identity {
  /** Whether its log has never had an entry. */
  readonly isBlank: boolean
  /** Both lists of its configuration. Empty while it is joining. */
  readonly voters: readonly ServerId[]
  /** If it is the leader: the servers that it sends its log to. */
  readonly followers: readonly ServerId[]
}

/**
 * Given. Returns the reason why `judge` must not take `server` for the server that it claims to be, with advice for the operator,
 * or null if there is none. Each server works this out in both directions, so both sides agree, and both can say why.
 */
export function objection(judge: Introduction, server: Introduction): string | null {
  return server.isBlank ? againstBlank(judge, server) : againstUsed(judge, server)
}

/**
 * Whether it is too early for the two to remember each other. A joining server belongs to no cluster until a leader adds it. If it
 * met servers of two clusters before that, they would know a folder in common.
 */
export function isTooEarly(judge: Introduction, { id, isBlank, voters }: Introduction): boolean {
  return isBlank && !voters.includes(id) && !judge.followers.includes(id)
}

/** A server without entries is safe only as a voter that starts for the first time, or as a non-voter. */
function againstBlank(judge: Introduction, { id, folder, voters }: Introduction): string | null {
  if (judge.voters.length === 0) return null
  const [isCounted, hasVote] = [judge.voters.includes(id), voters.includes(id)]
  if (isCounted && (folderOf(judge, id) ?? folder) !== folder)
    return `${judge.id} counts ${id} as a voter, but this is not the folder that ${id} had. ${adviceFor(id)}`
  // The first configuration is in no entry, so this server would never learn that it is a voter, and could never lead.
  if (isCounted && !hasVote)
    return `${judge.id} counts ${id} as a voter, but ${id} was started as a non-voter. ${adviceFor(id)}`
  // A few such servers would elect a leader of their own, which would overwrite the cluster's log.
  if (!isCounted && hasVote)
    return `${id} was started with --new, but is not a voter in the cluster of ${judge.id}. Move the folder of ${id} out of the way, and start it with --join. See "Adding a server" in docs/operating.md.`
  return null
}

/** A server with entries got them from a leader. That leader may know of changes that `judge` has missed, but must be of the same cluster. */
function againstUsed(judge: Introduction, server: Introduction): string | null {
  const advice = `If the right folder is gone, see "A lost or damaged folder" in docs/operating.md.`
  if (judge.replaced.includes(server.folder))
    return `${server.id} has had a newer folder since this one, so it is ignored. Check its --data. ${advice}`
  const known = foldersKnownTo(judge)
  if (judge.isBlank || foldersKnownTo(server).some((name) => known.includes(name))) return null
  return `the folders of ${judge.id} and ${server.id} are from different clusters, so the two ignore each other. Check the --data of both. ${advice}`
}

/** Folders have random names, so two servers know the same one only if they have been in the same cluster. */
function foldersKnownTo({ folder, peers, replaced }: Identity): readonly string[] {
  return [folder, ...Object.values(peers), ...replaced]
}

/** Returns the name of a server's folder, or null if this identity does not know it. */
export function folderOf({ peers }: Identity, server: ServerId): string | null {
  return Object.hasOwn(peers, server) ? (peers[server] ?? null) : null
}
