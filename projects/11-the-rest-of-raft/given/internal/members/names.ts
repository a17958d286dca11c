/**
 * Provided. People and the cluster file call a server by its name, such as `n3`. Raft uses a member's id, such as
 * `n3@5f0c2a91`, which is made with the server's folder and is never used again. These functions turn ids into names.
 */
import { randomBytes } from "node:crypto"
import type { ServerId } from "../../../../03-planning/contract.ts"

/** Makes an id that no member has had before. */
export const newMember = (name: string): ServerId => `${name}@${randomBytes(4).toString("hex")}`

/** Returns the part of an id before the `@`. */
export const nameOf = (member: ServerId): string => member.slice(0, member.lastIndexOf("@"))

/** Returns a name that occurs more than once, if there is one. */
export const repeatedIn = (names: readonly string[]): string | undefined =>
  names.find((name, i) => names.indexOf(name) < i)

/** Returns a member's name, or its whole id if another member in `among` has the same name. */
export function formatMember(member: ServerId, among: readonly ServerId[]): string {
  const name = nameOf(member)
  return among.some((other) => other !== member && nameOf(other) === name) ? member : name
}

/** Finds ids in a text. */
const anyMember = /[^\s"(]+@[0-9a-f]{8}\b/g

/** Applies `formatMember` to the ids in a message. The replica writes its messages with the ids that it knows. */
export function replaceIdsWithNames(text: string): string {
  const among = text.match(anyMember) ?? []
  return text.replace(anyMember, (member) => formatMember(member, among))
}
