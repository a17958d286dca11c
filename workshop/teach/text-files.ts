/** Reads the text files that people write, such as a roster, the settings or a comment. */
import { existsSync, readFileSync, statSync } from "node:fs"
import iconv from "iconv-lite"
import { chardet } from "jschardet"
import { stderr } from "#host/terminal"
import { memoize } from "../lib/memoize.ts"
import { formatSome, formatWarning, oneLine } from "../lib/text/style.ts"
import { UsageError } from "../lib/usage-error.ts"

/**
 * There is only one code page here, because a few names are too little to tell code pages apart. Given the choice, the
 * library takes "Zoë Roy" for Cyrillic.
 */
const encodings = ["ascii", "utf-8", "utf-16", "utf-16-le", "utf-16-be", "windows-1252"]

const howToSave = 'Save the file as UTF-8, which a spreadsheet calls "CSV UTF-8"'

interface Decoded {
  readonly text: string
  /** What may have come out wrong, if the bytes do not prove their encoding. */
  readonly doubt: string | undefined
}

/** @throws UsageError if the file is missing, or not text */
export function decodeFile(file: string): Decoded {
  if (!existsSync(file) || !statSync(file).isFile()) throw new UsageError(`${file}: no such file`)

  const bytes = readFileSync(file)
  const { encoding } = chardet.detect(bytes, { includeEncodings: encodings, maxBytes: bytes.length + 1 })
  const notText = new UsageError(`${file}: expected text. ${howToSave}`)
  if (encoding === null) throw notText

  const text = iconv.decode(bytes, encoding).replace(/\r\n?/g, "\n")
  if (text.includes("\0")) throw notText

  const isCodePage = encoding === "Windows-1252"
  const words = new Set(text.match(/[^\s,;"]+/g))
  const doubtful = [...words].filter((word) => (isCodePage ? /\P{ASCII}/u : /\ufffd/).test(word))
  if (doubtful.length === 0) return { text, doubt: undefined }

  const cause = isCodePage ? "does not say its encoding, so it was read as Windows-1252" : "has damaged characters"
  const examples = formatSome(doubtful.map((word) => `"${oneLine(word)}"`))
  return { text, doubt: `${file} ${cause}. Check ${examples}. ${howToSave}` }
}

/** Prints a doubt about a file. A command reads the same file many times. */
export const warnOnce = memoize((warning: string) => {
  stderr().write(`${formatWarning(warning)}\n`)
  return true
})

/**
 * Reads a file, and shows the words in it that may have come out wrong.
 * @throws UsageError if it is missing, or not text
 */
export function readText(file: string): string {
  const { text, doubt } = decodeFile(file)
  if (doubt !== undefined) warnOnce(doubt)
  return text
}
