import type { ServerId } from "../../03-planning/contract.ts"
import { adviceFor } from "./advice.ts"
import { folderOf, foldersKnownTo, type Identity, type Position } from "./identity.ts"

/** What a server tells another about itself, before they exchange any of Raft's messages. */
export interface Introduction extends Identity {
  /** Whether its log has never had an entry. */
  readonly isBlank: boolean
  /** Both lists of its configuration. Empty while it is joining. */
  readonly voters: readonly ServerId[]
  /** If it is the leader: the servers that it sends its log to. */
  readonly followers: readonly ServerId[]
  /** The last entry that it knows to be committed. */
  readonly committed: Position
}

/**
 * Given. Returns the reason why `judge` must not take `server` for the server that it claims to be, with advice for the operator,
 * or null if there is none. Each server works this out in both directions, so both sides agree, and both can say why.
 */
export function objection(judge: Introduction, server: Introduction): string | null {
  if (!server.isBlank) return againstUsed(judge, server)
  if (judge.voters.length === 0) return null
  return server.voters.includes(server.id) ? againstNew(judge, server) : againstJoining(judge, server)
}

/** A voter without entries is safe only if it is one of the cluster's first voters, and starts for the first time. */
function againstNew(judge: Introduction, { id, folder, founders }: Introduction): string | null {
  // A few such servers would elect a leader of their own, which would overwrite the cluster's log.
  if (!judge.voters.includes(id))
    return `${id} was started with --new, but is not a voter in the cluster of ${judge.id}. Move the folder of ${id} out of the way, and start it with --join. See "Adding a server" in docs/operating.md.`
  if ((folderOf(judge, id) ?? folder) !== folder)
    return `${judge.id} counts ${id} as a voter, but this is not the folder that ${id} had. ${adviceFor(id)}`
  // The first configuration is in no entry, so Raft would never correct it.
  if (judge.founders.length > 0 && judge.founders.join() !== founders.join())
    return `${id} was started with the voters ${founders.join()}, but the cluster of ${judge.id} began with ${judge.founders.join()}. Move the folder of the one that is wrong out of the way, and start it with the right --voters or cluster file.`
  return null
}

/** A server that joins must not be a voter yet. It has lost its folder, or would never learn the first configuration. */
function againstJoining(judge: Introduction, { id }: Introduction): string | null {
  if (!judge.voters.includes(id)) return null
  const ifNew = judge.isBlank
    ? ` If this is the first start of a new cluster, move the folder of ${id} out of the way, and use --new.`
    : ""
  return `${judge.id} counts ${id} as a voter, but ${id} was started as a non-voter.${ifNew} If ${id} has been removed, ${judge.id} has not heard of that yet, and you can go on. Otherwise: ${adviceFor(id)}`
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

/**
 * Whether it is too early for the two to remember each other. Apart from the first voters, a server belongs to no cluster until a
 * leader adds it. If it met servers of two clusters before that, they would know a folder in common.
 */
export function isTooEarly(judge: Introduction, { id, folder, isBlank, voters }: Introduction): boolean {
  const isFounder = voters.includes(id) && (folderOf(judge, id) ?? folder) === folder
  return isBlank && !isFounder && !judge.followers.includes(id)
}

/** Returns what a server adds to its identity when it admits `other`. One that is being added learns all that the leader knows. */
export function learned(own: Introduction, other: Introduction): Partial<Identity> {
  const isAdded = own.isBlank && !own.voters.includes(own.id)
  const { [own.id]: _own, ...inherited } = isAdded ? other.peers : {}
  const before = folderOf(own, other.id)
  const replaced = [...own.replaced, ...(before === null ? [] : [before]), ...(isAdded ? other.replaced : [])]
  return {
    peers: { ...inherited, ...own.peers, [other.id]: other.folder },
    replaced: [...new Set(replaced)],
    ...(isAdded && { founders: other.founders, joinedAt: other.committed }),
  }
}
