/** A file of an upload, whether it is on disk or in an archive. */
export interface SubmittedFile {
  readonly path: string
  /** The path as a zip file has it, in which a backslash may or may not separate folders. */
  readonly storedPath?: string
  readonly size: number
  /** The modification time, in milliseconds since 1970. */
  readonly time: number
  /** `null` for links and special files. */
  readonly read: (() => Buffer) | null
  /** Set for an ordinary file in a zip file. It gives the same bytes as `read`, without holding them all at once. */
  readonly pieces?: () => Iterable<Buffer>
  /** Set for an ordinary file that is not in an archive. */
  readonly pathOnDisk?: Buffer
}

export type FileTest = (file: Pick<SubmittedFile, "path" | "size">) => boolean
