/** Recognizes an archive by its name or by its first bytes. */

/** Whether a name is that of an archive, even in a format that we cannot read. */
export const isArchive = (name: string): boolean => /\.(zip|tar|tgz|gz|7z|rar|xz|bz2|zst)$/i.test(name)

/** How each format begins. A name says less: Canvas turns a second `a.tar.gz` into `a.tar-1.gz`, for example. */
const signatures = {
  zip: /^PK(\x03\x04|\x05\x06)/,
  gzip: /^\x1f\x8b/,
  tar: /^.{256}\0ustar/s,
  unsupported: /^(7z\xbc\xaf|Rar!\x1a|\xfd7zXZ|BZh\d1AY|\x28\xb5\x2f\xfd)/,
}

export const tarBlockBytes = 512

/** The names of the formats that begin like these bytes. A file can be made to fit more than one. */
export function formatsOf(bytes: Buffer): readonly string[] {
  const start = bytes.toString("latin1", 0, tarBlockBytes)
  return Object.entries(signatures).flatMap(([format, signature]) => (signature.test(start) ? format : []))
}

export const startsLikeArchive = (bytes: Buffer): boolean => formatsOf(bytes).length > 0

export const damaged = "it is damaged or incomplete"

/** The libraries' own messages, such as "invalid distance code", would mean nothing to a student. */
export function failAsDamaged(cause: unknown): never {
  throw new Error(damaged, { cause })
}
