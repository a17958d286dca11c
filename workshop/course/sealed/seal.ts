import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib"
import * as z from "zod"

export type Texts = Readonly<Record<string, string>>

const schema = z.record(z.string(), z.string())

/** Packs strings into one file to hide them from editors and search tools. They are not secret: see `unseal`. */
export function seal(texts: Texts): Buffer {
  const text = Buffer.from(JSON.stringify(texts))
  const params = {
    [constants.BROTLI_PARAM_QUALITY]: 6, // nine times faster than 9, for 1% more bytes
    [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS, // hundreds of the strings are almost identical
    [constants.BROTLI_PARAM_SIZE_HINT]: text.length,
  }
  return brotliCompressSync(text, { params })
}

export function unseal(bytes: Buffer): Texts {
  return schema.parse(JSON.parse(brotliDecompressSync(bytes).toString()))
}
