/** Decompresses piece by piece, which Node's own zlib does only asynchronously. */
import type { Gunzip, InflateRaw } from "minizlib"
import { failAsDamaged } from "./archive-formats.ts"

export function* decompress(stream: Gunzip | InflateRaw, stored: Iterable<Buffer>): Generator<Buffer> {
  const ready: Buffer[] = []
  stream.on("error", failAsDamaged)
  stream.on("data", (piece) => ready.push(piece))

  try {
    for (const piece of stored) {
      stream.write(piece)
      yield* ready.splice(0)
    }

    stream.end()
    yield* ready.splice(0)
  } finally {
    stream.close()
  }
}
