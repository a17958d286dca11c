/**
 * Sealing packs texts into one compressed file. A kit's suites and reference solutions are sealed, so that students can
 * run them but do not come across the answers in an editor or a search. This is not encryption.
 */
import { brotliCompressSync, constants } from "node:zlib"
import * as z from "zod"
import { unpackText } from "#host/files"

export type Texts = Readonly<Record<string, string>>

const schema = z.record(z.string(), z.string())

/** Packs named texts into one compressed file. Anybody can read them again with `unseal`. */
export function seal(texts: Texts): Buffer {
  const text = Buffer.from(JSON.stringify(texts))
  const params = {
    [constants.BROTLI_PARAM_QUALITY]: 6, // nine times faster than 9, for 1% more bytes
    [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS, // hundreds of the strings are almost identical
    [constants.BROTLI_PARAM_SIZE_HINT]: text.length,
  }
  return brotliCompressSync(text, { params })
}

export function unseal(bytes: Uint8Array): Texts {
  return schema.parse(JSON.parse(unpackText(bytes)))
}
