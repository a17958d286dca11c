/** Decodes the names of files that come from other people's machines. */
import { isUtf8 } from "node:buffer"
import { readdirSync } from "node:fs"
import iconv from "iconv-lite"

/**
 * A name that is not UTF-8 does not say its code page, and is too short to tell. With the wrong one, names still stay
 * distinct.
 */
export function decodeName(bytes: Buffer, codePage: "cp850" | "latin1"): string {
  return iconv.decode(bytes, isUtf8(bytes) ? "utf8" : codePage)
}

/** Returns the decoded name and the path of each entry. Paths are bytes, since they may not be valid UTF-8. */
export function listFolder(folder: Buffer): readonly (readonly [name: string, path: Buffer])[] {
  const names = readdirSync(folder, "buffer").toSorted(Buffer.compare)
  return names.map((name) => [decodeName(name, "latin1"), Buffer.concat([folder, Buffer.from("/"), name])])
}
