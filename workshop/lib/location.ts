/** A line of a file or, without `line`, a whole file or folder. */
export interface Location {
  /** The path, with forward slashes. */
  readonly file: string
  /** Lines are counted from 1. */
  readonly line?: number
}

/** Writes a location in the form that terminals and editors can open, such as `projects/04-the-log/index.ts:12`. */
export const formatLocation = ({ file, line }: Location): string => (line === undefined ? file : `${file}:${line}`)

export const isSameLocation = (a: Location, b: Location | undefined): boolean => a.file === b?.file && a.line === b.line
